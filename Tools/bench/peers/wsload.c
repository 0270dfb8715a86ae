// A WebSocket load generator for one port on loopback. It is written in C, because it shares the cores
// with the programs that it measures. A lost, repeated or damaged echo ends it with an error.
//
// It prints a line when the measured time begins and one when it ends, so that the caller can sample
// other processes. The last line has the results as JSON.
#define _GNU_SOURCE
#include <errno.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include "websocket.h"

#define USAGE "usage: wsload ws|wss PORT idle|rate|busy|connect|tables CONNECTIONS SECONDS MESSAGES_A_SECOND"
// Times are in nanoseconds.
#define SECOND INT64_C(1000000000)
#define WARM_UP (SECOND * 4 / 10)
#define PATIENCE (30 * SECOND)

enum { MESSAGE_BYTES = 64, SEATS = 4, SOURCE_ADDRESSES = 4, EVENTS_MAX = 256, OPENING_MAX = 256 };
// New connections a second, before the measured time.
enum { RAMP_PLAIN = 4000, RAMP_TLS = 1500 };
enum { LATENCY_MICROSECONDS_MAX = 1000000 };

enum mode {
    IDLE,     // No messages.
    RATE,     // Messages on a fixed schedule. Latency counts from the scheduled time.
    BUSY,     // Each connection has one message on its way.
    CONNECT,  // Connect, upgrade, one echo, close, and again. TLS sessions are not resumed.
    TABLES,   // Like RATE, but each message also reaches the three other seats of its table.
    MODE_COUNT
};

struct connection {
    enum { CONNECTING, UPGRADING, OPEN, CLOSING } state;
    int socket;
    SSL *tls;
    unsigned sent, received;
    struct input input;
};

static struct {
    enum mode mode;
    int port, connections, rate;
    int64_t duration;
    SSL_CTX *tls;
} settings;

static struct {
    int64_t echoes;
    uint32_t by_microseconds[LATENCY_MICROSECONDS_MAX + 1];
} results;

static enum { RAMPING, WARMING, MEASURING, DRAINING } phase;
static struct connection *connections;
static int poller, opening, unanswered;
static const char key[] = "dGhlIHNhbXBsZSBub25jZQ==";
static char expected_accept[ACCEPT_LENGTH + 1];

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

// Sending

static int number(const struct connection *connection) { return connection - connections; }

static void send_all(struct connection *connection, const char *bytes, int count) {
    int sent = connection->tls ? SSL_write(connection->tls, bytes, count) : write(connection->socket, bytes, count);
    if (sent != count) err(1, "connection %d could not send", number(connection));
}

static void send_frame(struct connection *connection, const struct frame *frame) {
    char bytes[FRAME_MAX];
    uint32_t mask = random();
    send_all(connection, bytes, encode_frame(frame, (const char *)&mask, bytes));
}

static struct frame message(const struct connection *connection, unsigned sequence, int64_t time) {
    struct frame frame = {.opcode = TEXT, .length = MESSAGE_BYTES};
    snprintf(frame.payload, sizeof frame.payload, "%016" PRIx64 " %08x %038x", time, number(connection), sequence);
    return frame;
}

static void send_message(struct connection *connection, int64_t time) {
    struct frame frame = message(connection, connection->sent++, time);
    unanswered++;
    send_frame(connection, &frame);
}

// Opening and closing

static void watch(struct connection *connection, int operation, uint32_t events) {
    struct epoll_event event = {.events = events, .data.ptr = connection};
    if (epoll_ctl(poller, operation, connection->socket, &event)) err(1, "epoll_ctl");
}

static void open_connection(struct connection *connection) {
    int descriptor = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (descriptor < 0) err(1, "socket");
    *connection = (struct connection){.state = CONNECTING, .socket = descriptor};
    setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    // One source address has too few ports for the mode `connect`.
    setsockopt(descriptor, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
    struct sockaddr_in address = {.sin_family = AF_INET};
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK + number(connection) % SOURCE_ADDRESSES);
    if (bind(descriptor, (struct sockaddr *)&address, sizeof address)) err(1, "bind");
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(settings.port);
    if (connect(descriptor, (struct sockaddr *)&address, sizeof address) && errno != EINPROGRESS) err(1, "connect");
    if (settings.tls) {
        connection->tls = SSL_new(settings.tls);
        SSL_set_fd(connection->tls, descriptor);
    }
    opening++;
    watch(connection, EPOLL_CTL_ADD, EPOLLOUT);
}

static void continue_handshake(struct connection *connection) {
    int result = connection->tls ? SSL_connect(connection->tls) : 1;
    if (result != 1) {
        if (SSL_get_error(connection->tls, result) != SSL_ERROR_WANT_READ) errx(1, "a TLS handshake failed");
        return;
    }
    char request[256];
    int count = snprintf(request, sizeof request,
                         "GET /v1/echo?room=%06d HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\n"
                         "Connection: Upgrade\r\nSec-WebSocket-Key: %s\r\nSec-WebSocket-Version: 13\r\n\r\n",
                         number(connection) / SEATS, key);
    connection->state = UPGRADING;
    send_all(connection, request, count);
}

static void finish_upgrade(struct connection *connection) {
    size_t length = terminate_head(&connection->input);
    if (!length) return;
    const char *head = connection->input.bytes;
    if (!strstr(head, " 101 ") || !strstr(head, expected_accept)) errx(1, "an upgrade was refused:\n%s", head);
    consume(&connection->input, length);
    connection->state = OPEN;
    opening--;
    if (settings.mode == CONNECT && phase != RAMPING) send_message(connection, now());
}

static void reconnect(struct connection *connection) {
    if (connection->tls) SSL_shutdown(connection->tls);
    SSL_free(connection->tls);
    close(connection->socket);
    if (phase != DRAINING) open_connection(connection);
}

// Receiving

static void handle_echo(struct connection *connection, const struct frame *frame) {
    const char *sender = strchr(frame->payload, ' ');
    if (settings.mode == TABLES && sender && strtol(sender, NULL, 16) != number(connection)) return;
    int64_t sent = strtoll(frame->payload, NULL, 16), time = now();
    struct frame expected = message(connection, connection->received++, sent);
    if (strcmp(frame->payload, expected.payload) || sent < 0 || sent > time) {
        errx(1, "expected the echo '%s', received '%s'", expected.payload, frame->payload);
    }
    unanswered--;
    if (phase == MEASURING) {
        int64_t latency = (time - sent) / 1000;
        results.by_microseconds[latency < LATENCY_MICROSECONDS_MAX ? latency : LATENCY_MICROSECONDS_MAX]++;
        results.echoes++;
    }
    if (settings.mode == BUSY && phase != DRAINING) send_message(connection, time);
    if (settings.mode == CONNECT) {
        connection->state = CLOSING;
        send_frame(connection, &(struct frame){.opcode = CLOSE, .length = 2, .payload = "\x03\xe8"});
    }
}

// Returns false at the end of the stream.
static bool fill_input(struct connection *connection) {
    struct input *input = &connection->input;
    char *end = input->bytes + input->length;
    int space = sizeof input->bytes - input->length;
    int count = connection->tls ? SSL_read(connection->tls, end, space) : read(connection->socket, end, space);
    if (count > 0) {
        input->length += count;
        return true;
    }
    if (connection->tls) return SSL_get_error(connection->tls, count) == SSL_ERROR_WANT_READ;
    return count < 0 && errno == EAGAIN;
}

// Returns false if the other side has closed the connection.
static bool receive(struct connection *connection) {
    do {
        if (!fill_input(connection)) return false;
        if (connection->state == UPGRADING) finish_upgrade(connection);
        for (struct frame frame; connection->state != UPGRADING && take_frame(&connection->input, &frame);) {
            if (frame.opcode == CLOSE) return false;
            if (frame.opcode == PING) {
                frame.opcode = PONG;
                send_frame(connection, &frame);
            } else {
                handle_echo(connection, &frame);
            }
        }
    } while (connection->tls && SSL_pending(connection->tls));
    return true;
}

// Handles one batch of events. Returns false if none came before the deadline.
static bool poll_once(int64_t deadline) {
    int64_t wait = deadline - now();
    if (wait < 0) wait = 0;
    struct epoll_event events[EVENTS_MAX];
    int count = epoll_pwait2(poller, events, EVENTS_MAX, &(struct timespec){wait / SECOND, wait % SECOND}, NULL);
    if (count < 0 && errno != EINTR) err(1, "epoll_pwait2");
    for (int i = 0; i < count; i++) {
        struct connection *connection = events[i].data.ptr;
        if (events[i].events & EPOLLOUT) watch(connection, EPOLL_CTL_MOD, EPOLLIN);
        if (connection->state == CONNECTING) {
            continue_handshake(connection);
        } else if (!receive(connection)) {
            if (connection->state != CLOSING) errx(1, "connection %d was closed", number(connection));
            reconnect(connection);
        }
    }
    return count != 0;
}

// The phases

static void poll_until_at_most(const int *counter, int limit, const char *what) {
    for (int64_t deadline = now() + PATIENCE; *counter > limit;) {
        if (!poll_once(deadline)) errx(1, "%d %s got no answer", *counter, what);
    }
}

static void ramp(void) {
    int64_t start = now(), interval = SECOND / (settings.tls ? RAMP_TLS : RAMP_PLAIN);
    for (int i = 0; i < settings.connections; i++) {
        while (poll_once(start + i * interval)) continue;
        poll_until_at_most(&opening, OPENING_MAX, "connections");
        open_connection(&connections[i]);
    }
    poll_until_at_most(&opening, 0, "connections");
}

static void run_for(int64_t duration) {
    static int64_t next;
    bool has_schedule = settings.mode == RATE || settings.mode == TABLES;
    // With this prime, the next move is at another table.
    int stride = settings.mode == TABLES ? 7919 : 1;
    int64_t due = now(), end = due + duration;
    for (int64_t time; (time = now()) < end;) {
        for (; has_schedule && due <= time; due += SECOND / settings.rate) {
            send_message(&connections[next++ * stride % settings.connections], due);
        }
        poll_once(has_schedule ? due : end);
    }
}

static int percentile(int percent) {
    int latency = 0;
    for (int64_t count = 0; (count += results.by_microseconds[latency]) * 100 < results.echoes * percent;) latency++;
    return latency;
}

static void parse(int count, char **arguments) {
    static const char *const modes[MODE_COUNT] = {"idle", "rate", "busy", "connect", "tables"};
    if (count != 7) errx(64, USAGE);
    settings.port = atoi(arguments[2]);
    while (settings.mode < MODE_COUNT && strcmp(arguments[3], modes[settings.mode])) settings.mode++;
    settings.connections = atoi(arguments[4]);
    settings.duration = atof(arguments[5]) * SECOND;
    settings.rate = atoi(arguments[6]);
    if (settings.mode == MODE_COUNT || settings.connections < 1 || settings.rate < 1) errx(64, USAGE);
    if (!strcmp(arguments[1], "ws")) return;
    if (strcmp(arguments[1], "wss")) errx(64, USAGE);
    settings.tls = SSL_CTX_new(TLS_client_method());
    SSL_CTX_set_min_proto_version(settings.tls, TLS1_3_VERSION);
    SSL_CTX_set_mode(settings.tls, SSL_MODE_RELEASE_BUFFERS);
    // The order of browsers. An openssl.cnf that puts P-384 first makes a handshake five times as expensive.
    SSL_CTX_set1_groups_list(settings.tls, "X25519:P-256:P-384");
}

int main(int count, char **arguments) {
    parse(count, arguments);
    signal(SIGPIPE, SIG_IGN);
    setlinebuf(stdout);
    // The default slack of 50 microseconds would count as latency.
    prctl(PR_SET_TIMERSLACK, 1000ul);
    accept_key(key, expected_accept);
    poller = epoll_create1(0);
    connections = calloc(settings.connections, sizeof *connections);
    if (!connections) err(1, "calloc");

    ramp();
    phase = WARMING;
    if (settings.mode == BUSY || settings.mode == CONNECT) {
        for (int i = 0; i < settings.connections; i++) send_message(&connections[i], now());
    }
    run_for(WARM_UP);
    phase = MEASURING;
    puts("begin");
    run_for(settings.duration);
    puts("end");
    phase = DRAINING;
    // The caller closes the standard input when it has its samples. Until then the connections stay open.
    getchar();
    poll_until_at_most(&unanswered, 0, "messages");
    printf("{\"echoes\":%" PRId64 ",\"p50\":%d,\"p99\":%d}\n", results.echoes, percentile(50), percentile(99));
}
