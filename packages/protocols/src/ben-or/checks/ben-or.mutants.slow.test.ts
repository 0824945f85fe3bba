import type { Mutant } from '@quorate/protocol-api'
import { hunt } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { benOr } from '../ben-or.declaration.ts'
import { byzantineBenOr } from '../ben-or-byzantine.declaration.ts'

describe.each([benOr, byzantineBenOr])(
  'chaos finds the planted bugs of $title',
  ({ name, mutants }) => {
    const planted: readonly Mutant[] = mutants
    test.each(planted.map((mutant) => [mutant.name, mutant] as const))('%s', (_, mutant) => {
      const { found } = hunt(`${name}+${mutant.name}`, 300)
      const broken = found?.properties.find(({ witness }) => witness !== undefined)
      expect(mutant.breaks).toContain(broken?.name)
    })
  },
)
