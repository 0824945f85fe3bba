import './runs-first.mjs'
import './runs-second.cjs'

export { default as order } from './order.cjs'
