// Runs the command $MEANWHILE once, when the kernel has listed the IPv4 addresses
// and the program has yet to read the list.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <sys/socket.h>

ssize_t sendto(int fd, const void *data, size_t size, int flags, const struct sockaddr *to, socklen_t length) {
	static int done;
	__typeof__(sendto) *real = dlsym(RTLD_NEXT, "sendto");
	ssize_t sent = real(fd, data, size, flags, to, length);
	const struct nlmsghdr *request = data;
	if (!done && to && to->sa_family == AF_NETLINK && request->nlmsg_type == RTM_GETADDR &&
	    ((struct rtgenmsg *)NLMSG_DATA(request))->rtgen_family == AF_INET) {
		int saved = errno;
		done = 1;
		unsetenv("LD_PRELOAD");
		if (system(getenv("MEANWHILE")) != 0)
			abort();
		errno = saved;
	}
	return sent;
}
