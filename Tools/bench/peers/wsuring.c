// wsecho.c on io_uring, with multishot receives: one system call sends all answers of a turn and waits.
#define _GNU_SOURCE
#define WITH_OWN_IO
#include <liburing.h>

struct connection;
static bool send_all(struct connection *connection, const char *bytes, ssize_t count);
#include "wsecho.c"

// A buffer is sent long before its turn comes again.
enum { BUFFERS = 4096, BUFFER_BYTES = 512 };
// Other completions have the address of their connection.
enum { ACCEPTED, SENT };

static struct io_uring ring;
static struct io_uring_buf_ring *free_buffers;
static char inputs[BUFFERS][BUFFER_BYTES], outputs[BUFFERS][BUFFER_BYTES];

static struct io_uring_sqe *next_request(void) {
    if (!io_uring_sq_space_left(&ring)) io_uring_submit(&ring);
    return io_uring_get_sqe(&ring);
}

static bool send_all(struct connection *connection, const char *bytes, ssize_t count) {
    static unsigned sends;
    if (count > BUFFER_BYTES) errx(1, "an answer is too long");
    struct io_uring_sqe *request = next_request();
    const char *copy = memcpy(outputs[sends++ % BUFFERS], bytes, count);
    io_uring_prep_send(request, connection->socket, copy, count, MSG_NOSIGNAL);
    request->user_data = SENT;
    request->flags = IOSQE_CQE_SKIP_SUCCESS;
    return true;
}

static void provide(int buffer) {
    io_uring_buf_ring_add(free_buffers, inputs[buffer], BUFFER_BYTES, buffer, BUFFERS - 1, 0);
    io_uring_buf_ring_advance(free_buffers, 1);
}

static void accepted(int socket) {
    struct connection *connection = calloc(1, sizeof *connection);
    if (!connection || socket < 0) errx(1, "accept failed");
    connection->socket = socket;
    setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    struct io_uring_sqe *request = next_request();
    io_uring_prep_recv_multishot(request, socket, NULL, 0, 0);
    io_uring_sqe_set_data(request, connection);
    request->flags = IOSQE_BUFFER_SELECT;
    request->buf_group = 0;
}

static void received(struct connection *connection, int count, int buffer) {
    if (count <= 0) {
        close(connection->socket);
        free(connection);
        return;
    }
    struct input *input = &connection->input;
    if (input->length + count > sizeof input->bytes) errx(1, "a request is too long");
    memcpy(input->bytes + input->length, inputs[buffer], count);
    input->length += count;
    provide(buffer);
    if (!(connection->is_upgraded ? echo(connection) : upgrade(connection))) shutdown(connection->socket, SHUT_RD);
}

int main(void) {
    free_buffers = aligned_alloc(4096, BUFFERS * sizeof(struct io_uring_buf));
    struct io_uring_buf_reg group = {.ring_addr = (uintptr_t)free_buffers, .ring_entries = BUFFERS};
    if (io_uring_queue_init(BUFFERS / 2, &ring, IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_DEFER_TASKRUN) ||
        io_uring_register_buf_ring(&ring, &group, 0)) {
        errx(1, "io_uring is forbidden, or Linux is older than 6.1");
    }
    io_uring_buf_ring_init(free_buffers);
    for (int buffer = 0; buffer < BUFFERS; buffer++) provide(buffer);
    struct io_uring_sqe *request = next_request();
    io_uring_prep_multishot_accept(request, STDIN_FILENO, NULL, NULL, 0);
    request->user_data = ACCEPTED;
    for (;;) {
        io_uring_submit_and_wait(&ring, 1);
        unsigned head, count = 0;
        struct io_uring_cqe *done;
        io_uring_for_each_cqe(&ring, head, done) {
            if (done->user_data == ACCEPTED) {
                accepted(done->res);
            } else if (done->user_data != SENT) {
                received(io_uring_cqe_get_data(done), done->res, done->flags >> IORING_CQE_BUFFER_SHIFT);
            }
            count++;
        }
        io_uring_cq_advance(&ring, count);
    }
}
