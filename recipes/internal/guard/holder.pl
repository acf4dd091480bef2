# Arguments: INDEX NIC PREFIX, for each address of this node.
#
# Asks on the link who else has the addresses, and listens for a second, which also catches
# the announcement of a new holder. Prints "NIC PREFIX MAC" for the first that it hears of.
# It cannot ask on a link other than Ethernet.
use Socket qw(AF_INET AF_INET6 SOCK_DGRAM SOCK_RAW MSG_DONTWAIT IPPROTO_IPV6 IPV6_MULTICAST_HOPS IPV6_MULTICAST_LOOP inet_pton pack_sockaddr_in6);
my ($AF_PACKET, $ARP, $ICMPV6) = (17, 0x806, 58);
my $links = `ip -o link` or die "cannot list the interfaces\n";

# Each of these sends a question. It returns the socket, and a function that finds the
# holder's hardware address in a packet.

# RFC 5227: without a sender's address, a request changes no cache.
sub arp {
	my ($index, $mac, $ip) = @_;
	my $everybody = pack "S n i x3 C a8", $AF_PACKET, $ARP, $index, 6, "\xff" x 6;
	my $socket;
	socket $socket, $AF_PACKET, SOCK_DGRAM, 0 and bind $socket, $everybody or die "cannot use ARP: $!\n";
	send $socket, pack("n n C C n a6 x10 a4", 1, 0x800, 6, 4, 1, $mac, $ip), 0, $everybody;
	$socket, sub { $_[0] =~ /^.{8}(.{6})\Q$ip\E/s };
}

# RFC 4861, 4.3 and 4.4.
sub solicit {
	my ($index, $mac, $ip) = @_;
	socket my $socket, AF_INET6, SOCK_RAW, $ICMPV6 or die "cannot use ICMPv6: $!\n";
	setsockopt $socket, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 255;
	setsockopt $socket, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 0;
	my $group = substr(inet_pton(AF_INET6, "ff02::1:ff00:0"), 0, 13) . substr $ip, 13;
	send $socket, pack("C x7 a16 C C a6", 135, $ip, 1, 1, $mac), 0, pack_sockaddr_in6 0, $group, $index;
	$socket, sub { $_[0] =~ /^\x88.{7}\Q$ip\E\x02\x01(.{6})/s };
}

my ($all, @questions) = "";
while (my ($index, $nic, $prefix) = splice @ARGV, 0, 3) {
	my ($ip) = split m{/}, $prefix;
	my ($hex) = $links =~ m{^$index: .* link/ether (\S+)}m or next;
	my $mac = pack "(H2)*", split /:/, $hex;
	my ($socket, $holder) = $ip =~ /:/ ? solicit($index, $mac, inet_pton AF_INET6, $ip) : arp($index, $mac, inet_pton AF_INET, $ip);
	push @questions, [$socket, $holder, "$nic $prefix"];
	vec($all, fileno $socket, 1) = 1;
}

my $left = 1;
while ($left > 0) {
	(undef, $left) = select my $ready = $all, undef, undef, $left;
	for (@questions) {
		my ($socket, $holder, $address) = @$_;
		vec $ready, fileno $socket, 1 and defined recv $socket, my $packet, 1500, MSG_DONTWAIT or next;
		my ($mac) = map { join ":", unpack "(H2)*" } $holder->($packet) or next;
		# A second interface of this node answers too, and so may a switch on its behalf.
		print "$address $mac\n" and exit if index($links, $mac) < 0;
	}
}
