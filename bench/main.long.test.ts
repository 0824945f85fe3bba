import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { installedEtcdVersion } from '../packages/cluster/src/etcd/testing/etcd-server.ts'
import { installedKubernetesVersion } from '../packages/cluster/src/etcd/testing/kube-apiserver.ts'
import { postgresFound } from '../packages/jobs/src/testing/postgres-server.ts'
import { chromiumFound } from '../packages/operating-system/src/testing/chromium.ts'
import { outsidePath } from '../packages/primitives/src/testing/outside-data.ts'
import { runBench } from './testing/run-bench.ts'

const isInstalled = (program: string) => spawnSync(program, ['--help']).error === undefined

const isAvailable = {
  Chromium: chromiumFound,
  'etcd 3.6': installedEtcdVersion()?.startsWith('3.6.') ?? false,
  go: isInstalled('go'),
  'kube-apiserver': installedKubernetesVersion() !== undefined,
  Linux: process.platform === 'linux',
  'outside data': outsidePath('kv-c10-ok.txt') !== undefined,
  PostgreSQL: postgresFound,
  python3: isInstalled('python3'),
  'redis-server': isInstalled('redis-server'),
  rustc: isInstalled('rustc'),
}

/** Without these, a benchmark measures nothing or leaves out some of its rows. */
const requirements: Record<string, readonly (keyof typeof isAvailable)[]> = {
  bitcoin: ['Linux'],
  kubernetes: ['Linux', 'etcd 3.6', 'kube-apiserver'],
  lab: ['Chromium'],
  'large-store': ['Linux'],
  libraries: ['go'],
  linearizability: ['outside data'],
  peers: ['go'],
  postgres: ['PostgreSQL'],
  replicas: ['Linux', 'go'],
  service: ['Linux', 'etcd 3.6'],
  storage: ['Linux'],
  sweep: ['redis-server'],
  test: ['python3', 'go', 'rustc', 'Linux'],
}

const names = globSync('*.bench.ts', { cwd: import.meta.dirname })
  .map((file) => basename(file, '.bench.ts'))
  // The calibration has tests of its own.
  .filter((name) => name !== 'calibration')
  .sort()

/** Compiling all peers takes minutes. Every row bundles the product in the same way. */
const onePeer = ['--rows', 'history-bad']

for (const name of names) {
  const missing = (requirements[name] ?? []).filter((tool) => !isAvailable[tool])
  const reason = missing.length === 0 ? '' : ` (needs ${missing.join(', ')})`

  test.runIf(missing.length === 0)(`the benchmark ${name} runs at a tiny size${reason}`, () => {
    const flags = name === 'peers' ? onePeer : []
    const { status, stdout, stderr } = runBench(name, '--tiny', ...flags)
    expect(status, stdout + stderr).toBe(0)
    expect(stdout).toMatch(/\d/)
    expect(stdout).not.toMatch(/undefined|failed|skipped|left out|not installed/i)
  })
}
