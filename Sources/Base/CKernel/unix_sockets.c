#define _GNU_SOURCE
#include "CKernel.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

typedef union {
    char bytes[CMSG_SPACE(sizeof(int) * HOKMD_DESCRIPTORS_MAX)];
    struct cmsghdr header;
} rights;

long hokmd_send_descriptors(int socket, const void *bytes, long count, const int *descriptors, long number) {
    struct iovec data = {(void *)bytes, count};
    struct msghdr message = {.msg_iov = &data, .msg_iovlen = 1};
    rights control = {{0}};
    if (number > HOKMD_DESCRIPTORS_MAX) {
        errno = EINVAL;
        return -1;
    }
    if (number > 0) {
        message.msg_control = &control;
        message.msg_controllen = CMSG_SPACE(sizeof(int) * number);
        control.header.cmsg_level = SOL_SOCKET;
        control.header.cmsg_type = SCM_RIGHTS;
        control.header.cmsg_len = CMSG_LEN(sizeof(int) * number);
        memcpy(CMSG_DATA(&control.header), descriptors, sizeof(int) * number);
    }
    return sendmsg(socket, &message, MSG_NOSIGNAL | MSG_DONTWAIT);
}

long hokmd_receive_descriptors(int socket, void *bytes, long count, int *descriptors, long *number) {
    struct iovec data = {bytes, count};
    rights control;
    struct msghdr message = {
        .msg_iov = &data, .msg_iovlen = 1, .msg_control = &control,
        .msg_controllen = CMSG_LEN(sizeof(int) * HOKMD_DESCRIPTORS_MAX)};
    *number = 0;
    const long received = recvmsg(socket, &message, MSG_CMSG_CLOEXEC | MSG_DONTWAIT);
    if (received < 0) return received;
    const struct cmsghdr *header = CMSG_FIRSTHDR(&message);
    if (header && header->cmsg_level == SOL_SOCKET && header->cmsg_type == SCM_RIGHTS) {
        *number = (header->cmsg_len - CMSG_LEN(0)) / sizeof(int);
        memcpy(descriptors, CMSG_DATA(header), sizeof(int) * *number);
    }
    if (!(message.msg_flags & MSG_CTRUNC)) return received;
    errno = EMFILE;
    return -1;
}

int hokmd_socket_peer(int socket, int *process, unsigned *user) {
    struct ucred peer;
    socklen_t size = sizeof peer;
    if (getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return -1;
    *process = peer.pid;
    *user = peer.uid;
    return 0;
}
