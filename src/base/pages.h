/* pages.h - transparent huge pages for large arrays. */
#ifndef ORW_BASE_PAGES_H
#define ORW_BASE_PAGES_H

#include <stdint.h>
#include <sys/mman.h>

/* Asks for huge pages within the array, before it is first written. Arrays that stream through the caches then cause
 * fewer TLB misses, which are most costly in virtual machines. The system may decline. */
static inline void orw_advise_huge_pages(void *memory, size_t bytes) {
#ifdef MADV_HUGEPAGE
    const size_t page = (size_t)2 << 20, before = -(uintptr_t)memory % page;
    if (bytes >= before + page) madvise((char *)memory + before, (bytes - before) / page * page, MADV_HUGEPAGE);
#else
    (void)memory, (void)bytes;
#endif
}

#endif
