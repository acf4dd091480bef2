timeout 10 perl -MIO::Socket::UNIX -e 'my ($path, $backend) = @ARGV;
$SIG{ALRM} = sub { die "haproxy does not answer at $path: it hangs, and so do its clients\n" };
alarm 5;
my $haproxy = IO::Socket::UNIX->new(Peer => $path);
if (!$haproxy) {
	die "$path: $!\n" unless $!{ENOENT} || $!{ECONNREFUSED};
	my $why = $!;
	for (glob "/proc/[0-9]*") {
		next if (readlink("$_/ns/pid") // "") ne readlink "/proc/self/ns/pid";
		open my $comm, "<", "$_/comm" or next;
		next if (<$comm> // "") ne "haproxy\n";
		open my $cmdline, "<", "$_/cmdline" or next;
		my $command = (<$cmdline> // "") =~ tr/\0/ /r;
		open $comm, "<", "$_/comm" or next;
		next if (<$comm> // "") ne "haproxy\n";
		die "haproxy runs, but its runtime API does not answer at $path: $why; if a second haproxy has replaced that socket, only a restart restores it\n" if $command && $command !~ m{/resource[.]d/| -c | /dev/stdin };
	}
	print "away\n";
	exit;
}
print $haproxy "show stat\n";
my (@fields, @servers);
while (<$haproxy>) {
	chomp;
	if (s/^# //) { @fields = split /,/; next }
	my %is;
	@is{@fields} = split /,/, $_, -1;
	next if $is{pxname} ne $backend || $is{svname} =~ /^(FRONT|BACK)END$/;
	s/^\* // for $is{check_status};
	tr/"\t//d for $is{last_chk};
	push @servers, \%is;
}
die "haproxy does not tell of its servers\n" unless @fields;
$haproxy = IO::Socket::UNIX->new(Peer => $path) or die "$path: $!\n";
print $haproxy "show servers state $backend\n";
my @states = map [split], grep /^\d+ /, <$haproxy>;
alarm 0;
for (grep { $_->{status} =~ /^UP/ && $_->{check_status} =~ /^L[46]OK/ && $_->{addr} =~ /:6443$/ } @servers) {
	open $_->{readyz}, "-|", qw(curl -gks -m 4 --noproxy *), "https://$_->{addr}/readyz";
}
print "here\n";
for my $server (@servers) {
	my $answer = $server->{readyz} ? join "", readline $server->{readyz} : "";
	@$server{"status", "check_status", "last_chk"} = ("UP but not ready", "/readyz fails:", join ", ", $answer =~ /^\[-\]([\w\/-]+)/mg)
		if $answer =~ /^readyz check failed/m;
	print join("\t", @$server{"svname", "status", "check_status", "last_chk"}), "\n";
}
print "# settings
" if @states;
# An agent check may set the weight and the state.
print "@$_[3, 4, 18, 8] ", $_->[14] & 2 ? "$_->[8] 0" : "@$_[7, 6]", "\n" for @states;' /run/haproxy/admin.sock api
