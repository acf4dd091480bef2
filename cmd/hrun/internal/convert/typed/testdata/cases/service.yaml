machine: cat /opt/calls 2>/dev/null; find /etc/rc?.d /etc/systemd -type l 2>/dev/null | sort
defaults:
  wanted: stopped
  boot: false
states:
  none: "true"
  script: |
    mkdir -p /etc/init.d /etc/rc0.d /etc/rc2.d
    printf '%s\n' '#!/bin/sh' '### BEGIN INIT INFO' '# Provides: web' '# Default-Start: 2' '# Default-Stop: 0' '### END INIT INFO' \
      'case $1 in status) [ -e /run/web ]; exit ;; start) : >/run/web ;; stop) rm /run/web ;; esac' 'echo $1 $(umask) >>/opt/calls' >/etc/init.d/web
    chmod +x /etc/init.d/web
  unit: |
    mkdir -p /etc/systemd/system
    printf '%s\n' [Service] ExecStart=/bin/true [Install] WantedBy=multi-user.target >/etc/systemd/system/web.service
cases:
  started:
    tasks: [service: {name: web, state: started, enabled: true}]
  variables:
    tasks: [service: {name: web, state: restarted}, service: {name: web, state: "{{ wanted }}", enabled: "{{ boot }}"}]
  systemd:
    tasks: [systemd: {name: web, enabled: true}]
  handlers:
    tasks: [{command: "true", notify: [restart, reload]}]
    handlers:
      - {name: restart, service: {name: web, state: restarted, enabled: true}}
      - {name: reload, service: {name: web, state: reloaded}}
  scope:
    tasks: [systemd: {name: web, state: started, scope: user}]
    stays: user's services
