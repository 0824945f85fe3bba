require('./order.cjs').push('second')
