import order from './order.cjs'

order.push('first')
