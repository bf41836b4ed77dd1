/* cgroup.c - finds the control groups of this process, in both versions. */
#include "cgroup.h"

#include <stdlib.h>
#include <string.h>

#include "local.h"

double orw_number_in_file(const char *folder, const char *name, const char *key) {
    char line[256];
    double found = 0;
    FILE *file = fopen(ORW_FORMAT("%s/%s", folder, name), "re");
    while (file && fgets(line, sizeof line, file))
        if (strncmp(line, key, strlen(key)) == 0) {
            found = strtod(line + strlen(key), NULL);
            break;
        }
    if (file) fclose(file);
    return found;
}

static double lower(double a, double b) {
    return b > 0 && (a == 0 || b < a) ? b : a;
}

/* A container may have its own group at the root, so that the folders on the way are missing. */
static double lowest_upwards(const char *root, char *group, int version, orw_cgroup_limit limit) {
    double lowest = 0;
    for (char *end = group + strlen(group); end; end = strrchr(group, '/')) {
        *end = '\0';
        lowest = lower(lowest, limit(ORW_FORMAT("%s%s", root, group), version));
    }
    return lowest;
}

double orw_cgroup_lowest(const char *controller, orw_cgroup_limit limit) {
    char line[1024]; /* NUMBER:CONTROLLER,CONTROLLER:GROUP, without controllers in version 2 */
    double lowest = 0;
    FILE *file = fopen("/proc/self/cgroup", "re");
    while (file && fgets(line, sizeof line, file)) {
        char *group = line;
        line[strcspn(line, "\n")] = '\0';
        strsep(&group, ":");
        const char *controllers = strsep(&group, ":");
        if (!group) continue;
        if (!*controllers)
            lowest = lower(lowest, lowest_upwards("/sys/fs/cgroup", group, 2, limit));
        else if (strstr(ORW_FORMAT(",%s,", controllers), ORW_FORMAT(",%s,", controller)))
            lowest = lower(lowest, lowest_upwards(ORW_FORMAT("/sys/fs/cgroup/%s", controller), group, 1, limit));
    }
    if (file) fclose(file);
    return lowest;
}
