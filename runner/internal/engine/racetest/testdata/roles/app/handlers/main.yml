- name: announce
  shell: echo {{ inventory_hostname }} >> {{ top | quote }}/hub/announced
  delegate_to: hub
