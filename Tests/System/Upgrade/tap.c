// Preloaded into the nodes that `record` starts. Appends what a node sends to the file in TAP_FILE:
// "packet PLAIN SEALED" for gossip, "link CONNECTION BYTES" for links, and "record STREAM BYTES" for a room's
// record before it is compressed. The bytes are hexadecimal.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <lz4.h>
#include <openssl/ssl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NEXT(function) ((__typeof__(function) *)dlsym(RTLD_NEXT, #function))

enum { header_bytes = 31 };

static FILE *output;

__attribute__((constructor)) static void open_output(void) {
    output = fopen(getenv("TAP_FILE"), "ae");
    if (!output) abort();
    setlinebuf(output);
}

static void hex(const char *before, const unsigned char *bytes, size_t count, const char *after) {
    fputs(before, output);
    for (size_t i = 0; i < count; i++) fprintf(output, "%02x", bytes[i]);
    fputs(after, output);
}

int SSL_write(SSL *connection, const void *bytes, int count) {
    int written = NEXT(SSL_write)(connection, bytes, count);
    if (written <= 0) return written;
    flockfile(output);
    fprintf(output, "link %p", (void *)connection);
    hex(" ", bytes, written, "\n");
    funlockfile(output);
    return written;
}

int LZ4_compress_fast_continue(
    LZ4_stream_t *stream, const char *record, char *compressed, int count, int capacity, int acceleration) {
    flockfile(output);
    fprintf(output, "record %p", (void *)stream);
    hex(" ", (const unsigned char *)record, count, "\n");
    funlockfile(output);
    return NEXT(LZ4_compress_fast_continue)(stream, record, compressed, count, capacity, acceleration);
}

int crypto_aead_xchacha20poly1305_ietf_encrypt(
    unsigned char *sealed, unsigned long long *sealed_count, const unsigned char *plain,
    unsigned long long count, const unsigned char *header, unsigned long long header_count,
    const unsigned char *unused, const unsigned char *nonce, const unsigned char *key) {
    int is_packet = header_count >= header_bytes && memcmp(header, "Hk", 2) == 0;
    flockfile(output);
    if (is_packet) hex("packet ", plain, count, " ");
    int result = NEXT(crypto_aead_xchacha20poly1305_ietf_encrypt)(
        sealed, sealed_count, plain, count, header, header_count, unused, nonce, key);
    if (is_packet) {
        hex("", header, header_bytes, "");
        hex("", nonce, crypto_aead_xchacha20poly1305_ietf_NPUBBYTES, "");
        hex("", sealed, count + crypto_aead_xchacha20poly1305_ietf_ABYTES, "\n");
    }
    funlockfile(output);
    return result;
}
