export { hidden } from './hidden-exports.cjs'
