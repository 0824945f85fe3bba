// oxlint-disable import/no-cycle -- The case is about this cycle.
export { seen } from './cycle-second.mjs'

export function hoisted() {
  return 'called before its module has run'
}
