import { test } from 'vitest'
import { checkHunt } from '../../../experiments/testing/check-hunt.ts'
import { praosMutants } from './praos.mutants.ts'

test.each(praosMutants.map(({ name }) => name))('chaos finds %s', (name) => {
  checkHunt(`praos+${name}`)
})
