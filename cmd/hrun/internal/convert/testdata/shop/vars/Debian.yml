shop_config_dir: /etc/shop
__shop_packages: [shop, shop-tools]
