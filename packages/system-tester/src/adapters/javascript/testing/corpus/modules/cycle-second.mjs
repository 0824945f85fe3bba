// oxlint-disable import/no-cycle -- The case is about this cycle.
import { hoisted } from './cycle-first.mjs'

export const seen = hoisted()
