/*
 * Stands first on a container's PATH as `node`. It appends the agent's preload to NODE_OPTIONS, and becomes the next
 * `node` on the PATH.
 *
 * A pod cannot append to a variable that its image sets: it can only replace it. This is a static program and no script,
 * because an image may have no shell, and because a shell drops variables whose names have dots.
 */
#define _GNU_SOURCE
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#ifndef PRELOAD
#define PRELOAD "/muster/register.cjs"
#endif

/* Node refuses to start without a preload that it is told to load, so a missing file leaves the options as they are. */
static void add_preload(void) {
  const char *options = getenv("NODE_OPTIONS") ?: "";
  char *extended;
  if (strstr(options, PRELOAD) != NULL || access(PRELOAD, R_OK) != 0) return;
  if (asprintf(&extended, "%s%s--require %s", options, *options ? " " : "", PRELOAD) >= 0)
    setenv("NODE_OPTIONS", extended, 1);
}

int main(int argc, char **argv) {
  struct stat own, found;
  char path[PATH_MAX];
  char *folders = strdup(getenv("PATH") ?: "/usr/local/bin:/usr/bin:/bin");
  (void)argc;
  add_preload();
  if (folders != NULL && stat("/proc/self/exe", &own) == 0)
    for (char *folder = strtok(folders, ":"); folder != NULL; folder = strtok(NULL, ":")) {
      snprintf(path, sizeof path, "%s/node", folder);
      if (stat(path, &found) == 0 && (found.st_dev != own.st_dev || found.st_ino != own.st_ino)) execv(path, argv);
    }
  fputs("muster: there is no other `node` on the PATH of this container\n", stderr);
  return 127;
}
