/** The outside tools and data that tests use, and the tests that need each. */
import type { Tier } from './test-files.ts'

interface InstalledTool {
  /** How the title of a test that needs the tool names it. */
  readonly title?: RegExp
  /** The stages whose quick or slow tests need it. */
  readonly ci?: readonly string[]
  /** The stages whose long tests need it. */
  readonly long?: readonly string[]
}

/** `.ci/install-tools` installs these. */
const installedTools: { readonly [name: string]: InstalledTool } = {
  avalanchego: { title: /snow --install/, long: ['scripts'] },
  'bitcoin-clients': {
    title: /--prefix packages\/bitcoin\/clients/,
    ci: ['bitcoin'],
    long: ['bitcoin', 'bench'],
  },
  'bitcoin-python-clients': { title: /clients\/\.venv/, long: ['bitcoin'] },
  'btcd-judge': { title: /btcd-judge/, long: ['bitcoin'] },
  chromium: {
    title: /Chromium/,
    ci: ['bitcoin', 'lab', 'cli', 'scripts'],
    long: ['bitcoin', 'lab', 'scripts', 'bench'],
  },
  curl: { title: /\bcurl\b/, ci: ['bitcoin'], long: ['cli'] },
  electrum: { title: /install electrum/, long: ['bitcoin'] },
  etcd: { title: /\betcd/, long: ['tests', 'cluster', 'cli', 'bench'] },
  'ethereum-specification': { title: /gasper --install/, long: ['scripts'] },
  'go-example-libraries': { long: ['cli'] },
  h2spec: { title: /h2spec/, long: ['cluster'] },
  jest: { title: /needs Jest/, ci: ['scripts'], long: ['scripts'] },
  'kube-apiserver': { title: /kube-apiserver/, long: ['cluster', 'bench'] },
  'node-versions': { title: /Node\.js 20\.19, 22, 24/, long: ['system-tester', 'scripts'] },
  'oldest-node': { title: /Node\.js 20\.19/, ci: ['scripts'], long: ['system-tester', 'scripts'] },
  'outside-data': {
    title: /outside data/,
    ci: ['bitcoin', 'bitcoin-rules', 'cli', 'histories', 'protocols'],
    long: ['bench'],
  },
  postgresql: {
    title: /PostgreSQL/,
    ci: ['cli', 'system-tester', 'tests'],
    long: ['cli', 'system-tester', 'tests', 'bench'],
  },
  'redis-server': {
    title: /redis-server/,
    ci: ['cli', 'system-tester', 'tests'],
    long: ['cli', 'system-tester', 'tests', 'bench'],
  },
  spin: { title: /needs Spin/, long: ['bench'] },
  time: { long: ['bench'] },
  tsx: { title: /needs tsx/, ci: ['cli'] },
  'windows-node': { title: /node\.exe/, long: ['scripts'] },
  wine: { title: /Wine/, long: ['scripts'] },
  zsh: { title: /needs zsh/, ci: ['cli'] },
}

/** `.ci/install-tools` only looks for these. */
const foundTools = {
  bash: /needs bash/,
  fish: /needs fish/,
  go: /\bgo\b/,
  openssl: /needs openssl/,
  python3: /^(needs|without|if) python/,
  rustc: /rustc/,
}

export function toolsNamedIn(reason: string): string[] {
  const titles = [
    ...Object.entries(installedTools).map(([name, { title }]) => [name, title] as const),
    ...Object.entries(foundTools),
  ]
  return titles.filter(([, title]) => title?.test(reason)).map(([name]) => name)
}

/** What must be installed for the tests that these stages have in these tiers. */
export function toolsFor(stages: readonly string[], tiers: readonly Tier[]): string[] {
  const isNeeded = ({ ci = [], long = [] }: InstalledTool, tier: Tier) =>
    (tier === 'test:long' ? long : ci).some((stage) => stages.includes(stage))
  return Object.entries(installedTools)
    .filter(([, tool]) => tiers.some((tier) => isNeeded(tool, tier)))
    .map(([name]) => name)
}

/** The tools that tests name in these reasons, and that a run of only their stage and tier would not install. */
export function unlistedTools(reasons: readonly string[], stage: string, tier: Tier): string[] {
  const listed = toolsFor([stage], [tier])
  return [...new Set(reasons.flatMap(toolsNamedIn))].filter(
    (name) => name in installedTools && !listed.includes(name),
  )
}
