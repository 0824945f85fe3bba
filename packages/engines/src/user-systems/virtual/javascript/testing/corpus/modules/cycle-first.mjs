export { seen } from './cycle-second.mjs'

export function hoisted() {
  return 'called before its module has run'
}
