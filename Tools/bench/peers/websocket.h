// The part of RFC 6455 that the load generator and the echo server share: frames of up to 125 bytes.
#pragma once

#include <err.h>
#include <openssl/evp.h>
#include <openssl/sha.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

enum opcode { TEXT = 1, CLOSE = 8, PING = 9, PONG = 10 };
enum { PAYLOAD_MAX = 125, FRAME_MAX = 6 + PAYLOAD_MAX, KEY_LENGTH = 24, ACCEPT_LENGTH = 28 };

struct frame {
    enum opcode opcode;
    size_t length;
    char payload[PAYLOAD_MAX + 1];  // Ends with a zero.
};

// Bytes that were received and not parsed yet.
struct input {
    size_t length;
    char bytes[2048];
};

static inline void consume(struct input *input, size_t count) {
    input->length -= count;
    memmove(input->bytes, input->bytes + count, input->length);
}

// Ends the HTTP head in `input` with a zero and returns its length; 0 while it is incomplete.
static inline size_t terminate_head(struct input *input) {
    char *end = memmem(input->bytes, input->length, "\r\n\r\n", 4);
    if (!end) return 0;
    *end = 0;
    return end + 4 - input->bytes;
}

// Removes the first frame from `input`. Returns false while it is incomplete.
static inline bool take_frame(struct input *input, struct frame *frame) {
    if (input->length < 2) return false;
    const char *bytes = input->bytes;
    bool is_masked = bytes[1] & 0x80;
    size_t header = is_masked ? 6 : 2;
    frame->opcode = bytes[0] & 0x0f;
    frame->length = bytes[1] & 0x7f;
    if ((bytes[0] & 0xf0) != 0x80 || frame->length > PAYLOAD_MAX) errx(1, "received a fragment or a long frame");
    if (input->length < header + frame->length) return false;
    for (size_t i = 0; i < frame->length; i++) {
        frame->payload[i] = bytes[header + i] ^ (is_masked ? bytes[2 + i % 4] : 0);
    }
    frame->payload[frame->length] = 0;
    consume(input, header + frame->length);
    return true;
}

// Writes a frame and returns its size. A client passes four bytes as `mask`, a server NULL.
static inline size_t encode_frame(const struct frame *frame, const char *mask, char *output) {
    size_t header = mask ? 6 : 2;
    output[0] = 0x80 | frame->opcode;
    output[1] = (mask ? 0x80 : 0) | frame->length;
    if (mask) memcpy(output + 2, mask, 4);
    for (size_t i = 0; i < frame->length; i++) output[header + i] = frame->payload[i] ^ (mask ? mask[i % 4] : 0);
    return header + frame->length;
}

// Computes Sec-WebSocket-Accept (RFC 6455, section 4.2.2).
static inline void accept_key(const char *key, char output[ACCEPT_LENGTH + 1]) {
    static const char guid[] = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    unsigned char text[KEY_LENGTH + sizeof guid], digest[SHA_DIGEST_LENGTH];
    memcpy(text, key, KEY_LENGTH);
    memcpy(text + KEY_LENGTH, guid, sizeof guid);
    SHA1(text, sizeof text - 1, digest);
    EVP_EncodeBlock((unsigned char *)output, digest, sizeof digest);
}
