// A connection on sockets and a clock that the test controls. The files that test a connection get this first.
/* eslint no-unused-vars: ["error", { "varsIgnorePattern": "^(withSockets|CARD|SOON|RETRY)$" }] */

const { Connection } = await import("/js/connection.js");

const TIMERS = ["setTimeout", "clearTimeout", "setInterval", "clearInterval"];

/// Sockets that go nowhere, and a clock that goes only when it is told to. `next()` gives the socket
/// that was made since the last one, or undefined; `pass(ms)` lets time go by.
const withSockets = async (body, options = {}) => {
  const real = Object.fromEntries(["WebSocket", "fetch", ...TIMERS].map((name) => [name, globalThis[name]]));
  const { now } = Date;
  const made = [];
  const timers = new Map();
  let time = now(), count = 0;
  const start = (act, delay, every = null) => {
    timers.set(++count, { act, at: time + delay, every });
    return count;
  };
  const pass = (milliseconds) => {
    const end = time + milliseconds;
    for (;;) {
      const [id, timer] = [...timers].sort(([, a], [, b]) => a.at - b.at)[0] ?? [];
      if (!timer || timer.at > end) break;
      time = timer.at;
      if (timer.every === null) timers.delete(id); else timer.at += timer.every;
      timer.act();
    }
    time = end;
  };
  const stop = (id) => timers.delete(id);
  Object.assign(globalThis, {
    fetch: () => new Promise(() => {}),
    setTimeout: start, clearTimeout: stop, setInterval: (act, every) => start(act, every, every), clearInterval: stop,
    WebSocket: class {
      static CONNECTING = 0;
      static OPEN = 1;
      readyState = 0;
      sent = [];
      constructor() { made.push(this); }
      open() {
        this.readyState = 1;
        this.onopen();
      }
      send(text) { this.sent.push(JSON.parse(text)); }
      close(code = 1006) {
        if (this.readyState === 3) return;
        this.readyState = 3;
        this.onclose({ code });
      }
      hear(frame) { this.onmessage({ data: JSON.stringify(frame) }); }
      join(state = null) {
        this.open();
        this.hear({ type: "joined", re: this.sent[0].id, token: "t", version: 7, resumed: !state, state });
        return this;
      }
      /// What was sent but greetings and pings.
      get said() { return this.sent.slice(1).filter(({ type }) => type !== "ping"); }
    },
  });
  Date.now = performance.now = () => time;
  const frames = [], statuses = [];
  const connection = new Connection({
    token: "t", version: 7, url: "ws://nowhere", healthURL: "/readyz", ...options,
    onFrame: (frame) => frames.push(frame), onStatus: (status) => statuses.push(status),
  });
  try {
    await body({ connection, frames, statuses, next: () => made.shift(), pass });
  } finally {
    connection.close();
    Object.assign(globalThis, real);
    Date.now = now;
    delete performance.now;
  }
};

const CARD = { type: "play", card: "AS", hand: 1, ply: 4 };
const SOON = 8_000;
// The longest wait before the first retry.
const RETRY = 300;
