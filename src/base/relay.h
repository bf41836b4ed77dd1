/* relay.h - messages of a job that its scheduler passes on. Not collective. */
#ifndef ORW_BASE_RELAY_H
#define ORW_BASE_RELAY_H

/* Begins the last line of a rank that cannot reach another node. Its exit status may never arrive, but this does. */
#define ORW_NODE_LOST "orw: error: node lost: "

/* Writes a line to standard error, also where logging is quiet. */
void orw_log_relay(const char *line);

#endif
