#ifndef HOKMD_CZLIB_SHIM_H
#define HOKMD_CZLIB_SHIM_H

#include <zlib.h>

#endif
