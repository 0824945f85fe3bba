import { globSync } from 'node:fs'
import { join } from 'node:path'
import type { Protocol } from '@quorate/protocol-api'
import { catalogue } from '@quorate/protocols'
import { check } from 'quorate/engines'
import { expect, test } from 'vitest'
import { judgeExplanation } from './explanation-judge.ts'

const files = globSync(join(import.meta.dirname, '{specifications,roles}/*.ts'))
const declared = await Promise.all(
  [...files, join(import.meta.dirname, 'everyday-mistakes.ts')].map(async (file) => ({
    name: file,
    protocol: (await import(file)).default as Protocol,
  })),
)
const builtIn = catalogue.map((protocol) => ({ name: protocol.name, protocol }))

const cases = [...declared, ...builtIn].flatMap(({ name, protocol }) =>
  protocol.mutants
    .filter(({ breaks }) => name !== protocol.name || breaks.includes('linearizability'))
    .map(
      (mutant) => [`${protocol.name}+${mutant.name}`, `${name}+${mutant.name}`, protocol] as const,
    ),
)

test.for(cases)(
  'the report on %s has its evidence',
  async ([, variant, protocol], { annotate, skip }) => {
    const report = await check(variant, { threads: 1 })
    if (report.verdict !== 'violated') skip('check does not find this bug')
    expect(report.explanation).toBeDefined()
    await annotate(judgeExplanation(report, protocol))
  },
)
