package web

import "github.com/hrun-dev/hrun/tasks/sh"

// Each client reads the environment in its own way, and none as Python does: curl ignores HTTP_PROXY,
// but obeys all_proxy, networks in no_proxy and CURL_CA_BUNDLE; wget knows only lower case. So the
// script decides, and leaves the client one variable.

// proxySettings saves the settings once, and removes them from the environment.
const proxySettings sh.Script = `: "${hrun_http=${http_proxy-${HTTP_PROXY-}}}" "${hrun_https=${https_proxy-${HTTPS_PROXY-}}}"
: "${hrun_ftp=${ftp_proxy-${FTP_PROXY-}}}" "${hrun_direct=${no_proxy-${NO_PROXY-}}}"
unset HTTP_PROXY HTTPS_PROXY FTP_PROXY all_proxy ALL_PROXY no_proxy NO_PROXY CURL_CA_BUNDLE
`

// chooseProxy sets $proxy for $url, and exports it. An entry of no_proxy is a host or a domain, with
// or without the URL's port.
const chooseProxy sh.Script = `	case $url in https:*) proxy=$hrun_https ;; ftp:*) proxy=$hrun_ftp ;; *) proxy=$hrun_http ;; esac
	if [ -n "$proxy" ] && [ -n "$hrun_direct" ]; then
		server=${url#*://}
		direct=$(awk -v list="$hrun_direct" -v server="${server%%[/?#]*}" '
		function within(s, name) { return substr("." s, length(s) - length(name) + 1) == "." name }
		BEGIN {
			host = server = tolower(server); sub(/:[0-9]*$/, "", host)
			for (n = split(tolower(list), names, ","); n > 0; n--) {
				name = names[n]; gsub(/^[ \t]*\.*|[ \t]*$/, "", name)
				if (list == "*" || name != "" && (within(host, name) || within(server, name))) print "yes"
			}
		}') || exit
		[ -z "$direct" ] || proxy=
	fi
	unset http_proxy https_proxy ftp_proxy
	[ -z "$proxy" ] || export "${url%%:*}_proxy=$proxy"
`
