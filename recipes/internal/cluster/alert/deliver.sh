# plain replaces what JSON or systemd would interpret.
plain() { printf %s "$1" | LC_ALL=C tr -c 'A-Za-z0-9 .,:;()/@=+_-' '?'; }

# deliver EVENT NODE TEXT keeps the receiver out of all arguments. It discards the output,
# which may quote it.
deliver() {
	export HRUN_EVENT="$1" HRUN_NODE="$(plain "$2")" HRUN_TEXT="$(plain "$cluster: $3")"
	export HRUN_CLUSTER="$(plain "$cluster")" HRUN_VIP="$vip" HRUN_SENDER="$(plain "$here")" HRUN_TIME="$(date -u +%Y-%m-%dT%H:%M:%SZ)"
	json=$(printf '{"event":"%s","node":"%s","cluster":"%s","vip":"%s","sender":"%s","time":"%s","text":"%s"}' \
		"$HRUN_EVENT" "$HRUN_NODE" "$HRUN_CLUSTER" "$HRUN_VIP" "$HRUN_SENDER" "$HRUN_TIME" "$HRUN_TEXT")
	read -r target <"$receiver"
	case $target in
	/*) printf '%s\n' "$json" | timeout -s KILL 60 sh "$receiver" ;;
	*) post ;;
	esac >/dev/null 2>&1
	status=$?
	outcome=delivered
	[ $status = 0 ] || outcome="not delivered (exit $status${code:+, HTTP status $code})"
	logger -t hrun-alert "$outcome: $HRUN_TEXT"
	echo "$outcome: $HRUN_TEXT"
	return $status
}

code=
post() {
	code=$(printf 'url = "%s"\n' "$target" | timeout -s KILL 60 curl -q --config - --globoff --silent --fail --max-time 10 \
		--retry 3 --retry-connrefused --header 'Content-Type: application/json' --data-binary "$json" \
		--output /dev/null --write-out '%{http_code}') || return
	case $code in 2??) ;; *) false ;; esac
}

# tell EVENT NODE TEXT returns at once. A daemon that stops would wait for its own processes, or kill them.
tell() {
	set -- "$0" deliver "$1" "$(plain "$2")" "$(plain "$3")"
	detach "$@" </dev/null >/dev/null 2>&1
}

case ${1-} in
deliver) shift; deliver "$@"; exit ;;
test) deliver test "$here" "a test from $here"; exit ;;
esac
