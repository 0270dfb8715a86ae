#define _GNU_SOURCE
#include "CKernel.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static void split(const void *address, __be32 host[4], __be16 *port) {
    const struct sockaddr_in *four = address;
    const struct sockaddr_in6 *six = address;
    if (four->sin_family == AF_INET) {
        memcpy(host, &four->sin_addr, sizeof four->sin_addr);
        *port = four->sin_port;
    } else {
        memcpy(host, &six->sin6_addr, sizeof six->sin6_addr);
        *port = six->sin6_port;
    }
}

long hokmd_socket_owner(const void *from, const void *to) {
    struct {
        struct nlmsghdr head;
        struct inet_diag_req_v2 body;
    } request = {
        .head = {.nlmsg_len = sizeof request, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST},
        .body = {.sdiag_family = ((const struct sockaddr *)from)->sa_family,
                 .sdiag_protocol = IPPROTO_TCP,
                 .id.idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}},
    };
    struct {
        struct nlmsghdr head;
        struct inet_diag_msg body;
    } answer;
    split(from, request.body.id.idiag_src, &request.body.id.idiag_sport);
    split(to, request.body.id.idiag_dst, &request.body.id.idiag_dport);

    /* The kernel answers within the call of send. */
    const int netlink = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
    if (netlink < 0) return -1;
    const int isAnswered = send(netlink, &request, sizeof request, 0) == sizeof request &&
                           recv(netlink, &answer, sizeof answer, 0) == sizeof answer &&
                           answer.head.nlmsg_type == SOCK_DIAG_BY_FAMILY;
    close(netlink);

    /* Without such a connection, the kernel answers with a socket that listens on the port. A socket that its
       program has closed has no inode, and may show the user 0. */
    if (!isAnswered || answer.body.id.idiag_dport != request.body.id.idiag_dport || answer.body.idiag_inode == 0) {
        return -1;
    }
    return answer.body.idiag_uid;
}
