---
# The account that runs the service.
shop_user: shop
shop_home: /srv/shop
shop_log_dir: "{{ shop_home }}/log"
shop_workers: 2  # processes
shop_enabled: true
shop_config_mode: "0640"

# One file for each.
shop_sites: []
# - name: main
#   state: absent

shop_limits: {files: 1024, memory: "{{ shop_workers * 64 }}M"}
