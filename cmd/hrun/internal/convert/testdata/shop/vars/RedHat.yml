shop_config_dir: /etc/sysconfig/shop
__shop_packages: [shop]
