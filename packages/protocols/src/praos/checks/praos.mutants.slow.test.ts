import { checkHunt } from '@quorate/simulator/experiments/testing/check-hunt'
import { test } from 'vitest'
import { praosMutants } from './praos.mutants.ts'

test.each(praosMutants.map(({ name }) => name))('chaos finds %s', (name) => {
  checkHunt(`praos+${name}`)
})
