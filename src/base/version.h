/* version.h - which release of the library this is. */
#ifndef ORW_BASE_VERSION_H
#define ORW_BASE_VERSION_H

#ifdef __cplusplus
extern "C" {
#endif

/* Version and commit, as in "0.1.0 (54893197db00)". Static storage; not collective. */
const char *orw_version(void);

#ifdef __cplusplus
}
#endif

#endif
