shop_unit: shop
