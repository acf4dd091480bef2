# What current releases refuse, and hrun accepts as 2.14 does, with its default values.
# test: old
- hosts: all
  gather_facts: false
  vars:
    n: 1
    word: text
    blank: ""
    like_a_list: "[{% for i in [1, 2] %}'x{{ i }}',{% endfor %}]"
    silent: "{% if false %}x{% endif %}"
    sum: "{{ n + 1 }}"
  tasks:
    - {name: a text is true, debug: {msg: held}, when: word}
    - {name: a list is true, debug: {msg: held}, when: "[0]"}
    - {name: an empty text is false, fail: , when: blank}
    - {name: zero is false, fail: , when: n - 1}
    - {name: an empty condition holds, debug: {msg: held}, when: ""}
    - {name: a template in a condition, debug: {msg: held}, when: "n == {{ n }}"}
    - {name: a template in a lookup's argument, debug: {msg: "<{{ lookup('vars', '{{ \"word\" }}') }}>"}}
    - {name: text that looks like a list, debug: {msg: "{{ item }}"}, loop: "{{ like_a_list }}"}
    - {name: also in for, debug: {msg: "{% for x in like_a_list %}<{{ x }}>{% endfor %}"}}
    - {name: a number that was text, debug: {msg: "{{ 'port ' + sum }}"}}
    - {name: a bare range, debug: {msg: "<{{ item }}>"}, loop: "{{ range(2) }}"}
    - {name: no output is an empty text, assert: {that: silent | length == 0}}
    - {name: omit in an item, debug: {msg: "{{ item.msg }}"}, loop: [{msg: "{{ omit }}"}]}
    - {name: the words yes and no, set_fact: flag=yes other=no}
    - {name: yes is true, assert: {that: [flag is sameas true, not other, not 'maybe' | bool]}}
    - {name: no is false, fail: {}, when: other}
