// The backend of HAProxy and nginx: a WebSocket echo server with one read and one write per event.
// Its standard input is the listening socket. wsuring.c and wsfloor.c replace its I/O.
#define _GNU_SOURCE
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "websocket.h"

enum { EVENTS_MAX = 256 };

struct connection {
    int socket;
    bool is_upgraded;
    struct input input;
};

#ifndef WITH_OWN_IO
static void watch(int poller, int socket, struct connection *connection) {
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = connection};
    if (epoll_ctl(poller, EPOLL_CTL_ADD, socket, &event)) err(1, "epoll_ctl");
}

static void accept_all(int poller) {
    for (int socket; (socket = accept(STDIN_FILENO, NULL, NULL)) >= 0;) {
        struct connection *connection = calloc(1, sizeof *connection);
        if (!connection) err(1, "calloc");
        connection->socket = socket;
        setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
        watch(poller, socket, connection);
    }
}

// This and the following functions return whether the connection stays open.
static bool send_all(struct connection *connection, const char *bytes, ssize_t count) {
    return count == 0 || send(connection->socket, bytes, count, MSG_NOSIGNAL) == count;
}
#endif

static bool upgrade(struct connection *connection) {
    static const char name[] = "sec-websocket-key: ";
    size_t length = terminate_head(&connection->input);
    if (!length) return true;
    const char *header = strcasestr(connection->input.bytes, name);
    if (!header || strlen(header) < strlen(name) + KEY_LENGTH) return false;
    char accept[ACCEPT_LENGTH + 1], response[256];
    accept_key(header + strlen(name), accept);
    consume(&connection->input, length);
    connection->is_upgraded = true;
    int count = snprintf(response, sizeof response,
                         "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                         "Sec-WebSocket-Accept: %s\r\n\r\n", accept);
    return send_all(connection, response, count);
}

static inline bool echo(struct connection *connection) {
    char output[sizeof connection->input.bytes];
    size_t count = 0;
    bool is_open = true;
    for (struct frame frame; is_open && take_frame(&connection->input, &frame);) {
        count += encode_frame(&frame, NULL, output + count);
        is_open = frame.opcode != CLOSE;
    }
    return send_all(connection, output, count) && is_open;
}

#ifndef WITH_OWN_IO
static bool receive(struct connection *connection) {
    struct input *input = &connection->input;
    ssize_t count = read(connection->socket, input->bytes + input->length, sizeof input->bytes - input->length);
    if (count <= 0) return false;
    input->length += count;
    return connection->is_upgraded ? echo(connection) : upgrade(connection);
}

int main(void) {
    int poller = epoll_create1(0);
    watch(poller, STDIN_FILENO, NULL);
    for (;;) {
        struct epoll_event events[EVENTS_MAX];
        int count = epoll_wait(poller, events, EVENTS_MAX, -1);
        for (int i = 0; i < count; i++) {
            struct connection *connection = events[i].data.ptr;
            if (!connection) {
                accept_all(poller);
            } else if (!receive(connection)) {
                close(connection->socket);
                free(connection);
            }
        }
    }
}
#endif
