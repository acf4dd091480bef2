package loaded

import "github.com/hrun-dev/hrun/tasks/sh"

// KeyNotLoaded is the line by which [CorosyncKey] reports another key.
const KeyNotLoaded = "key not loaded"

// CorosyncKey is a Perl program with the arguments KEYFILE PIDFILE. It prints [KeyNotLoaded] or nothing.
//
// No interface of corosync tells its key, and a reload may replace it. So if the file has changed
// since the start, the program looks for its content in struct totem_config, which is on the stack
// of corosync's main function: 4096 bytes, and then the length. If the kernel forbids that, or the
// layout changes, the result is one needless restart.
const CorosyncKey sh.Script = `my ($keyfile, $pidfile) = splice @ARGV, 0, 2;
sub slurp { open my $file, "<", $_[0] or return ""; local $/; <$file> // "" }
sub stack {
	my ($from, $to) = map hex, slurp("/proc/$_[0]/maps") =~ /^(\w+)-(\w+) .*\[stack\]$/m or return;
	open my $memory, "<", "/proc/$_[0]/mem" or return;
	my $bytes;
	sysseek($memory, $from, 0) && sysread($memory, $bytes, $to - $from) or return;
	$bytes;
}
my ($changed, $started) = map { (stat)[10] // 0 } $keyfile, $pidfile;
if ($started && $changed >= $started) {
	my $key = substr slurp($keyfile), 0, 4096;
	my $stack = stack(0 + slurp $pidfile);
	my $differs = defined $stack ? index($stack, pack "a4096 I", $key, length $key) < 0 : $changed > $started && $changed <= time;
	print "` + KeyNotLoaded + `\n" if $differs;
}
`
