/* Paths that stay right when a checkout moves. */
#ifndef CLI_PATHS_H
#define CLI_PATHS_H

#include <limits.h>

/* The real path of a file's folder, with a final slash; "" if there is none. */
void paths_folder(const char *file, char folder[PATH_MAX]);
/* The way from the folder of one file to that of another: "../a/", or "" if it is the same. */
void paths_way(const char *from_file, const char *to_file, char way[PATH_MAX]);

#endif
