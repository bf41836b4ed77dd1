/* cgroup.h - the limits that a batch system or a container sets through control groups. Not collective. */
#ifndef ORW_BASE_CGROUP_H
#define ORW_BASE_CGROUP_H

/* The number that follows `key` at the start of a line of the file folder/name; 0: there is none. */
double orw_number_in_file(const char *folder, const char *name, const char *key);

/* Reads the limit of the group in `folder`, whose files are those of version 1 or 2; 0: it has none. */
typedef double (*orw_cgroup_limit)(const char *folder, int version);
/* The lowest limit of this process's group and of those above it, for a controller such as "cpu"; 0: there is none. */
double orw_cgroup_lowest(const char *controller, orw_cgroup_limit limit);

#endif
