# Arguments: any|all SECONDS "HOST PORT[,PORT] [NAMESERVER PORT]..."...
#
# Connects to the servers, and prints the index of each with the reason if that fails; one
# that times out may have no line. With "any", it exits 0 at the first success, 200 if there
# are only failures, and otherwise 2. A failure of the node's resolver does not count then,
# because a running haproxy no longer needs it.
use Socket qw(:addrinfo AF_INET AF_INET6 SOCK_STREAM SOCK_DGRAM SOCK_NONBLOCK SOL_SOCKET SO_ERROR SO_LINGER IPPROTO_TCP TCP_QUICKACK inet_ntop);
my ($mode, $patience, @servers) = @ARGV;

sub lookup { my (undef, @found) = getaddrinfo $_[0], $_[1], {socktype => $_[2]}; @found }

# Calls a function for each socket that becomes ready, until it returns true or time is up.
sub await {
	my ($writable, $done, @sockets) = @_;
	my $left = $patience;
	while (@sockets) {
		my $ready = "";
		vec($ready, fileno $_, 1) = 1 for @sockets;
		(my $count, $left) = $writable ? select undef, $ready, undef, $left : select $ready, undef, undef, $left;
		return if $count < 1;
		vec $ready, fileno $_, 1 and $done->($_) and return 1 for @sockets;
		@sockets = grep !vec($ready, fileno $_, 1), @sockets;
	}
	return;
}

# The addresses in a DNS response (RFC 1035, 4.1).
sub records {
	my ($reply, @found) = @_;
	my $name = qr/(?:[^\0\xc0-\xff])*(?:\0|[\xc0-\xff].)/s;
	$reply =~ /^.{12}$name.{4}/gs or return;
	for (1 .. unpack "x6 n", $reply) {
		$reply =~ /\G$name(.{10})/gs or last;
		my ($type, $length) = unpack "n x6 n", $1;
		my $data = substr $reply, pos $reply, $length;
		pos($reply) += $length;
		push @found, inet_ntop $type == 1 ? AF_INET : AF_INET6, $data if $type == 1 || $type == 28;
	}
	@found;
}

# Asks all name servers at once, and waits no longer once it has an IPv4 address.
sub resolve {
	my ($host, @nameservers) = @_;
	my (@sockets, @four, @six);
	while (my ($address, $port) = splice @nameservers, 0, 2) {
		my ($to) = lookup $address, $port, SOCK_DGRAM or next;
		for my $type (1, 28) {
			socket my $socket, $to->{family}, SOCK_DGRAM, 0 or next;
			my $query = pack "n6 a* x n n", rand 65536, 256, 1, 0, 0, 0, pack("(C/a)*", split /\./, $host), $type, 1;
			push @sockets, $socket if connect $socket, $to->{addr} and send $socket, $query, 0;
		}
	}
	await 0, sub { recv $_[0], my $reply, 4096, 0; push @{/:/ ? \@six : \@four}, $_ for records $reply; @four }, @sockets;
	@four, @six;
}

# Returns why the server is not reached, or "".
sub attempt {
	my ($host, $ports, @nameservers) = split " ", $_[0];
	my ($port, $check) = split /,/, $ports;
	my $why = knock($host, $port, @nameservers);
	return $why if $why || !$check;
	$why = knock($host, $check, @nameservers);
	$why && "$why at port $check";
}

sub knock {
	my ($host, $port, @nameservers) = @_;
	alarm $patience unless @nameservers; # nothing else interrupts getaddrinfo
	my @addresses = map lookup($_, $port, SOCK_STREAM), @nameservers ? resolve $host, @nameservers : $host;
	alarm 0;
	exit if $mode eq "any" && !@addresses && !@nameservers;
	my ($why, @sockets) = "its name does not resolve";
	for my $to (@addresses) {
		socket my $socket, $to->{family}, SOCK_STREAM | SOCK_NONBLOCK, 0 or $why = "$!", next;
		# As in haproxy's plain checks, a reset takes the place of the handshake's last packet. The
		# server's program never sees the connection, so it has no broken session to log or count.
		setsockopt $socket, IPPROTO_TCP, TCP_QUICKACK, 0;
		setsockopt $socket, SOL_SOCKET, SO_LINGER, pack "ii", 1, 0;
		if (connect $socket, $to->{addr} or $!{EINPROGRESS}) { push @sockets, $socket } else { $why = "$!" }
	}
	$why = "timed out" if @sockets;
	await(1, sub { $! = unpack "i", getsockopt $_[0], SOL_SOCKET, SO_ERROR; $why = "$!"; !($! + 0) }, @sockets) ? "" : lcfirst $why;
}

pipe my $results, my $report or die "pipe: $!\n";
my (@children, $answered);
sub collect {
	sysread $results, my $lines, 65536 or return;
	syswrite STDOUT, $lines;
	if ($mode eq "any" && $lines =~ /^\d+ $/m) { kill KILL => @children; exit }
	$answered = 1;
}

# The servers start a little apart, so that a healthy node usually makes one connection.
for my $index (0 .. $#servers) {
	my $child = fork // die "fork: $!\n";
	if (!$child) { syswrite $report, "$index " . attempt($servers[$index]) . "\n"; exit }
	push @children, $child;
	vec(my $ready = "", fileno $results, 1) = 1;
	collect if select($ready, undef, undef, 0.5 / @servers) > 0;
}
close $report;
1 while collect;
exit($mode eq "all" ? 0 : $answered ? 200 : 2);
