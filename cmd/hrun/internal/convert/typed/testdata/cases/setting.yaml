machine: |
  cat /etc/timezone /etc/locale.gen /var/cache/debconf/config.dat /var/cache/debconf/passwords.dat /var/lib/dpkg/alternatives/* 2>/dev/null
  find /etc/localtime /etc/alternatives -type l -printf '%p %l\n' 2>/dev/null | sort
defaults:
  zone: Europe/Berlin
  answer: true
  rank: 10
states:
  none: echo 'base base/a string old' | debconf-set-selections
  set: |
    echo 'base base/b boolean true' | debconf-set-selections -u
    ln -s /usr/share/zoneinfo/Europe/Berlin /etc/localtime; echo Etc/UTC >/etc/timezone; echo '# none' >/etc/locale.gen
    update-alternatives --install /opt/editor editor /usr/bin/env 20
cases:
  zone:
    tasks: [timezone: {name: "{{ zone }}"}]
  locale:
    tasks: [locale_gen: {name: C.UTF-8}]
  module:
    tasks: [modprobe: {name: hrun-none, state: absent}]
  answers:
    tasks:
      - debconf: {name: base, question: base/a, vtype: string, value: "{{ zone }}", unseen: true}
      - debconf: {name: base, question: base/b, vtype: boolean, value: "{{ answer }}"}
      - debconf: {name: base, question: base/c, vtype: boolean, value: false}
      - debconf: {name: base, question: base/d, vtype: password, value: swordfish}
  alternative:
    tasks:
      - alternatives: {name: editor, path: /usr/bin/true, link: /opt/editor, priority: "{{ rank }}"}
      - alternatives: {name: editor, path: /usr/bin/false, state: present}
  clock:
    tasks: [timezone: {name: UTC, hwclock: local}]
    stays: hwclock
  persistent:
    tasks: [modprobe: {name: dummy, persistent: present}]
    stays: for the boot
