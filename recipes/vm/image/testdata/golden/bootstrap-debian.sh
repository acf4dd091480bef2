(
image=/cache/one
suite=bookworm
keyring=/usr/share/keyrings/debian-archive-keyring.gpg
components=main
rm -rf --one-file-system "$image/new" || exit
(
suite=bookworm
distribution=debian
components=main
keyring=/usr/share/keyrings/debian-archive-keyring.gpg
targets=$(apt-get indextargets --format '$(ORIGIN)|$(SITE)|$(RELEASE)|$(COMPONENT)' 'Created-By: Packages') || exit
printf '%s\n' "$targets" | awk -F '|' -v suite="$suite" -v distribution="$distribution" -v components=" $components " -v keyring="$keyring" '
tolower($1) == distribution && index(components, " " $4 " ") {
	part = match($3, /-(updates|security)$/) ? substr($3, RSTART) : ""
	release = substr($3, 1, length($3) - length(part))
	line = "deb [signed-by=" keyring "] " $2 " " suite part " " $4 "\n"
	if (release == suite) own = own line
	else if (release !~ /-/ && (part == "" || suite !~ /^(sid|unstable)$/)) others = others line
}
END { printf "%s", own != "" ? own : others }' | sort -u
) >"$image/sources.list" || exit
[ -s "$image/sources.list" ] || {
	echo "apt knows no source for $suite here: name a mirror of it in /etc/apt and run apt-get update" >&2
	exit 1
}
trap 'rm -f "$image/proxy.conf"' EXIT
(umask 077 && apt-config --format '%f "%v";%n' dump Acquire::http::Proxy Acquire::https::Proxy Acquire::Check-Valid-Until >"$image/proxy.conf") || exit
unshare --mount mmdebstrap '--mode=root' '--format=directory' '--variant=minbase' '--include=systemd,it'\''s' '--dpkgopt=force-unsafe-io' --aptopt="$image/proxy.conf" "$suite" "$image/new" "$image/sources.list" >&2 || exit

)
