# Put your own Debian 12 servers here. hrun_address is a host's address in the network that they share.
# deploy/firewall.nft lets SSH in on port 22 only.
all:
  children:
    db:
      hosts:
        app1:
    web:
      hosts:
        app1: {ansible_host: 192.0.2.11, hrun_address: 192.0.2.11/24}
        app2: {ansible_host: 192.0.2.12, hrun_address: 192.0.2.12/24}
  vars:
    ansible_user: debian
    ansible_become: true
    hrun_record: shop
    hrun_strict_recipes: true
    deploy:
      domain: shop.example.org
