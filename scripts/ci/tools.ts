/** The tools that `.ci/install-tools` installs or finds, and how the title of a skipped test names each. */
const patterns = {
  avalanchego: /snow --install/,
  bash: /needs bash/,
  'bitcoin-clients': /--prefix packages\/bitcoin\/clients/,
  'bitcoin-python-clients': /clients\/\.venv/,
  'btcd-judge': /btcd-judge/,
  chromium: /Chromium/,
  curl: /\bcurl\b/,
  electrum: /install electrum/,
  etcd: /\betcd/,
  'ethereum-specification': /gasper --install/,
  fish: /needs fish/,
  go: /\bgo\b/,
  h2spec: /h2spec/,
  jest: /needs Jest/,
  'kube-apiserver': /kube-apiserver/,
  'node-versions': /Node\.js 20 to 24/,
  openssl: /needs openssl/,
  'outside-data': /outside data/,
  postgresql: /PostgreSQL/,
  python3: /^(needs|without|if) python/,
  'redis-server': /redis-server/,
  rustc: /rustc/,
  spin: /needs Spin/,
  tsx: /needs tsx/,
  'windows-node': /node\.exe/,
  wine: /Wine/,
  zsh: /needs zsh/,
}

export function toolsNamedIn(reason: string): string[] {
  return Object.entries(patterns).flatMap(([tool, pattern]) => (pattern.test(reason) ? [tool] : []))
}
