package loaded

import "github.com/hrun-dev/hrun/tasks/sh"

// The lines that [CorosyncKey] may print.
const (
	KeyNotLoaded = "key not loaded" // corosync has another key
	KeyUnknown   = "unknown key"    // the file has changed, and corosync's key cannot be found
)

// CorosyncKey is a Perl program with the arguments KEYFILE PIDFILE. It prints at most one line.
//
// No interface of corosync tells its key, and a reload may replace it. So if the file has changed
// since the start, the program looks for its content in struct totem_config, which is on the stack
// of corosync's main function: 4096 bytes, the length, and then the token timeout. The kernel may
// forbid that, and the layout may change, so only finding another key there justifies a restart.
const CorosyncKey sh.Script = `my ($keyfile, $pidfile) = splice @ARGV, 0, 2;
sub slurp { open my $file, "<", $_[0] or return ""; local $/; <$file> // "" }
sub stack {
	my ($from, $to) = map hex, slurp("/proc/$_[0]/maps") =~ /^(\w+)-(\w+) .*\[stack\]$/m or return;
	open my $memory, "<", "/proc/$_[0]/mem" or return;
	my $bytes;
	sysseek($memory, $from, 0) && sysread($memory, $bytes, $to - $from) or return;
	$bytes;
}
sub has_any_key {
	my ($stack) = @_;
	my ($token) = qx(timeout 10 corosync-cmapctl -g runtime.config.totem.token) =~ /= (\d+)$/ or return;
	for (my $end = 4096; $end + 8 <= length $stack; $end += 4) {
		my ($length, $next) = unpack "I I", substr $stack, $end, 8;
		next if $next != $token || $length < 128 || $length > 4096;
		my ($key, $padding) = unpack "a$length a*", substr $stack, $end - 4096, 4096;
		return 1 if $key =~ /[^\0]/ && $padding !~ /[^\0]/;
	}
	return;
}
my ($changed, $started) = map { (stat)[10] // 0 } $keyfile, $pidfile;
if ($started && $changed >= $started) {
	my $key = substr slurp($keyfile), 0, 4096;
	my $stack = stack(0 + slurp $pidfile) // "";
	if (index($stack, pack "a4096 I", $key, length $key) < 0) {
		if (has_any_key($stack)) { print "` + KeyNotLoaded + `\n" }
		elsif ($changed > $started) { print "` + KeyUnknown + `\n" }
	}
}
`

// CorosyncSockets is Perl that follows [CorosyncKey]. For each unconnected UDP socket of corosync,
// it prints "udp ADDRESS PORT", with the bytes of the address in hexadecimal.
const CorosyncSockets sh.Script = `my $process = "/proc/" . (0 + slurp $pidfile);
if (opendir my $files, "$process/fd") {
	my %open = map { (readlink("$process/fd/$_") // "", 1) } readdir $files;
	for (map { split /\n/, slurp "$process/net/$_" } "udp", "udp6") {
		my ($local, $peer, $inode) = (split)[1, 2, 9];
		next unless $open{"socket:[$inode]"} && $peer =~ /:0000$/;
		my ($address, $port) = split /:/, $local;
		printf "udp %s %d\n", unpack("H*", pack "L*", map hex, $address =~ /.{8}/g), hex $port;
	}
}
`
