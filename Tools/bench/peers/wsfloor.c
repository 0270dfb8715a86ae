// The floor of a move's cost: a wss server that reads one frame, and writes it to the four seats of its table.
// Its standard input is the listening socket, and its arguments are the files of the certificate and of its key.
#define _GNU_SOURCE
#define WITH_OWN_IO
#include <openssl/ssl.h>
#include <signal.h>
#include <stdbool.h>

struct connection;
static bool send_all(struct connection *connection, const char *bytes, ssize_t count);
#include "wsecho.c"

enum { SEATS = 4, CONNECTIONS_MAX = 20000 };

// Each four connections in the order of their arrival are a table. None is reused.
static struct connection connections[CONNECTIONS_MAX];
static SSL *sessions[CONNECTIONS_MAX];
static int accepted;

static bool send_all(struct connection *connection, const char *bytes, ssize_t count) {
    return SSL_write(sessions[connection - connections], bytes, count) == count;
}

static void accept_all(int poller, SSL_CTX *context) {
    for (int socket; (socket = accept4(STDIN_FILENO, NULL, NULL, SOCK_NONBLOCK)) >= 0; accepted++) {
        if (accepted == CONNECTIONS_MAX) errx(1, "too many connections");
        setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
        connections[accepted].socket = socket;
        sessions[accepted] = SSL_new(context);
        SSL_set_fd(sessions[accepted], socket);
        SSL_set_accept_state(sessions[accepted]);
        epoll_ctl(poller, EPOLL_CTL_ADD, socket, &(struct epoll_event){EPOLLIN, {.ptr = &connections[accepted]}});
    }
}

// Returns whether the connection stays open.
static bool receive(struct connection *connection) {
    const int number = connection - connections;
    struct input *input = &connection->input;
    do {
        int count = SSL_read(sessions[number], input->bytes + input->length, sizeof input->bytes - input->length);
        if (count <= 0) return SSL_get_error(sessions[number], count) == SSL_ERROR_WANT_READ;
        input->length += count;
    } while (SSL_has_pending(sessions[number]));
    if (!connection->is_upgraded) return upgrade(connection);
    for (struct frame frame; take_frame(input, &frame);) {
        char output[FRAME_MAX];
        size_t count = encode_frame(&frame, NULL, output);
        for (int seat = 0; seat < SEATS; seat++) {
            struct connection *receiver = &connections[number - number % SEATS + seat];
            if (receiver->is_upgraded) send_all(receiver, output, count);
        }
    }
    return true;
}

int main(int count, char **arguments) {
    if (count != 3) errx(64, "usage: wsfloor CERTIFICATE KEY");
    signal(SIGPIPE, SIG_IGN);
    SSL_CTX *context = SSL_CTX_new(TLS_server_method());
    if (!SSL_CTX_use_certificate_chain_file(context, arguments[1]) ||
        !SSL_CTX_use_PrivateKey_file(context, arguments[2], SSL_FILETYPE_PEM)) {
        errx(1, "cannot read the certificate or its key");
    }
    // Otherwise a record takes two system calls.
    SSL_CTX_set_read_ahead(context, 1);
    SSL_CTX_set1_groups_list(context, "X25519:P-256");
    int poller = epoll_create1(0);
    epoll_ctl(poller, EPOLL_CTL_ADD, STDIN_FILENO, &(struct epoll_event){EPOLLIN, {.ptr = NULL}});
    for (;;) {
        struct epoll_event events[EVENTS_MAX];
        int ready = epoll_wait(poller, events, EVENTS_MAX, -1);
        for (int i = 0; i < ready; i++) {
            struct connection *connection = events[i].data.ptr;
            if (!connection) {
                accept_all(poller, context);
            } else if (!receive(connection)) {
                close(connection->socket);
                connection->is_upgraded = false;
            }
        }
    }
}
