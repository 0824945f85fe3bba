import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { currentName, etcdFlags } from './flag-table.ts'

const etcdHelp = spawnSync('etcd', ['--help'], { encoding: 'utf8' })

test.skipIf(etcdHelp.error)("the table has every flag in etcd's help (needs etcd)", () => {
  const flags = `${etcdHelp.stdout}${etcdHelp.stderr}`.match(/(?<=^ {2}--)[\w-]+/gm) ?? []
  expect(flags.length).toBeGreaterThan(50)
  expect(flags.filter((flag) => !etcdFlags.has(currentName(flag)))).toEqual([])
})
