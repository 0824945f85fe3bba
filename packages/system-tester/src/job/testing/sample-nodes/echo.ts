import { on, plantedBug } from './node.ts'

const bug = plantedBug('first-value', 'wrong-field')
let first: string | undefined

on<{ echo: string }>('echo', ({ echo }) => {
  first ??= echo
  if (bug === 'wrong-field') return { value: echo }
  return { echo: bug === 'first-value' ? first : echo }
})
