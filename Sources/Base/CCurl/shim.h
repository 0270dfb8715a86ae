#ifndef HOKMD_CCURL_SHIM_H
#define HOKMD_CCURL_SHIM_H

/* Ubuntu 22.04 has libcurl 7.81, which lacks the successor of CURLOPT_PROTOCOLS. */
#define CURL_DISABLE_DEPRECATION
#include <curl/curl.h>

/* Swift can't call variadic functions. */
static inline CURLcode hokmd_curl_set_number(CURL *handle, CURLoption option, long value) {
    return curl_easy_setopt(handle, option, value);
}

static inline CURLcode hokmd_curl_set_pointer(CURL *handle, CURLoption option, const void *value) {
    return curl_easy_setopt(handle, option, value);
}

static inline CURLcode hokmd_curl_get(CURL *handle, CURLINFO what, void *value) {
    return curl_easy_getinfo(handle, what, value);
}

#endif
