# test: interrupt
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: |
        mkdir -p {{ dir }}/build/slow/DEBIAN && cd {{ dir }}/build
        printf 'Package: slow\nVersion: 1\nArchitecture: all\nMaintainer: Nobody <nobody@example.com>\nDescription: takes a while\n' >slow/DEBIAN/control
        printf '#!/bin/sh\ntouch {{ dir }}/ready\nsleep 6\necho done >{{ dir }}/configured\n' >slow/DEBIAN/postinst
        chmod 755 slow/DEBIAN/postinst
        dpkg-deb --build slow
    - apt: {deb: "{{ dir }}/build/slow.deb"}
    - shell: echo ran >{{ dir }}/next
