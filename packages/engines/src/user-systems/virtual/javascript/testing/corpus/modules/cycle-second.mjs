import { hoisted } from './cycle-first.mjs'

export const seen = hoisted()
