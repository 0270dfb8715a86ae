import Glibc
import Platform

/// Shows text that is updated: on a terminal on the whole screen, otherwise as one output after the
/// other.
struct LiveScreen {
    let style = TerminalStyle.standardOutput
    private let isTerminal = isatty(STDOUT_FILENO) == 1 && isatty(STDIN_FILENO) == 1
    private let before: termios

    /// On a terminal, turns off echo and line buffering, and switches to the alternate screen.
    init() {
        var present = termios()
        tcgetattr(STDIN_FILENO, &present)
        before = present
        guard isTerminal else { return }
        // Ctrl-C arrives as a byte instead of a signal, so that `end` always restores the terminal.
        present.c_lflag &= ~tcflag_t(ICANON | ECHO | ISIG)
        tcsetattr(STDIN_FILENO, TCSANOW, &present)
        put("\u{1B}[?1049h\u{1B}[?25l")
    }

    func end() {
        guard isTerminal else { return }
        put("\u{1B}[?25h\u{1B}[?1049l")
        var before = before
        tcsetattr(STDIN_FILENO, TCSANOW, &before)
    }

    func show(_ lines: [String]) {
        guard isTerminal else { return put(lines.joined(separator: "\n") + "\n\n") }
        let rows = height
        let shown = lines.prefix(rows).map { "\($0)\u{1B}[K" }.joined(separator: "\r\n")
        put("\u{1B}[H\(shown)\u{1B}[J")
    }

    /// Waits, and returns whether the user pressed a key that ends the command: q, Escape or
    /// Ctrl-C.
    func wait(seconds: Int) -> Bool {
        let end = ContinuousClock.now + .seconds(seconds)
        while true {
            let rest = ContinuousClock.now.duration(to: end) / .milliseconds(1)
            guard rest > 0 else { return false }
            var watched = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
            let ready = poll(&watched, isTerminal ? 1 : 0, CInt(rest.rounded(.up)))
            guard ready > 0 else { continue }
            var key: UInt8 = 0
            guard read(STDIN_FILENO, &key, 1) == 1 else { return true }
            if [UInt8(ascii: "q"), UInt8(ascii: "Q"), 0x03, 0x1B].contains(key) { return true }
        }
    }

    private var height: Int {
        var size = winsize()
        guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_row > 0 else { return 24 }
        return Int(size.ws_row)
    }

    private func put(_ text: String) {
        do {
            try File(descriptor: STDOUT_FILENO).write(Array(text.utf8))
        } catch {
            // NIO makes the process ignore SIGPIPE, so `hokmd top | head` would never end.
            if error.number == EPIPE { ProcessExit.now(code: 128 + SIGPIPE) }
        }
    }
}
