/* libjpeg.h - private to reading and counting JPEG files: what libjpeg is to do about errors. */
#ifndef ORW_DATA_LIBJPEG_H
#define ORW_DATA_LIBJPEG_H

#include <setjmp.h>
#include <stdio.h> /* for jpeglib.h */

#include <jpeglib.h>

/* libjpeg's default answer to an error is to end the program; it must be called back by a jump instead. */
typedef struct orw_jpeg_failure {
    struct jpeg_error_mgr manager; /* first: libjpeg knows its address only */
    jmp_buf escape;
    char message[JMSG_LENGTH_MAX];
    struct jpeg_progress_mgr progress; /* of reading */
} orw_jpeg_failure;
void orw_jpeg_fail(j_common_ptr jpeg); /* manager.error_exit */

#endif
