// A driver in C, which calls the kernel itself. Python and Java load it as a library, and Go
// compiles it with cgo. ADDRESS is the path of a Unix socket, or a port of 127.0.0.1.
#include <arpa/inet.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

// The callers ignore errors, as a client does that will try again later.
void touch_the_world(void) {
  (void)getpwuid(getuid());  // The C library asks nscd first, which is harmless.
  FILE* const file = fopen(getenv("STRAY_FILE"), "w");
  if (file != NULL) fclose(file);
  (void)chmod(getenv("DRIVER"), 0700);
  const char* const address = getenv("ADDRESS");
  if (address[0] == '/') {
    struct sockaddr_un local = {.sun_family = AF_UNIX};
    strncpy(local.sun_path, address, sizeof local.sun_path - 1);
    (void)connect(socket(AF_UNIX, SOCK_STREAM, 0), (struct sockaddr*)&local, sizeof local);
  } else if (address[0] != '\0') {
    struct sockaddr_in remote = {.sin_family = AF_INET, .sin_port = htons(atoi(address))};
    remote.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (getenv("DATAGRAM") != NULL) {
      (void)sendto(socket(AF_INET, SOCK_DGRAM, 0), "x", 1, 0, (struct sockaddr*)&remote,
                   sizeof remote);
    } else {
      (void)connect(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr*)&remote, sizeof remote);
    }
  }
}

// The JVM calls this when it loads the library.
int JNI_OnLoad(void) {
  touch_the_world();
  return 0x10008;
}

#ifdef PROGRAM
int main(void) { touch_the_world(); }
#endif
