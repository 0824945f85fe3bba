import { spawnSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { LocalNodes } from '../testing/local-nodes.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'

/** Creates a CA. Returns a function that issues a certificate and returns its flags. */
function authority(): (name: string, usage?: string, isSigned?: boolean) => string {
  const cwd = temporaryDirectory()
  const make = (name: string, more: string) => {
    const words = `req -x509 -newkey ed25519 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem${more}`
    expect(spawnSync('openssl', words.split(' '), { cwd }).status).toBe(0)
  }
  make('ca', '')
  return (name, usage = 'serverAuth,clientAuth', isSigned = true) => {
    const signer = isSigned ? ' -CA ca.pem -CAkey ca.key' : ''
    make(name, ` -addext subjectAltName=IP:127.0.0.1 -addext extendedKeyUsage=${usage}${signer}`)
    return `--cert ${cwd}/${name}.pem --key ${cwd}/${name}.key --ca ${cwd}/ca.pem`
  }
}

const hasOpenSsl = /^OpenSSL [3-9]/.test(String(spawnSync('openssl', ['version']).stdout))

describe.runIf(hasOpenSsl)('peers with TLS (needs OpenSSL 3)', () => {
  test('a peer needs a server certificate signed by the CA', async () => {
    const flagsFor = authority()
    const nodes = await LocalNodes.prepare('raft', 1)
    const { members } = await nodes.startToGrow(flagsFor('first'))
    await nodes.fill('a', 1)
    const join = `--join https://${nodes.address(0)}`
    const refused = ['', flagsFor('client', 'clientAuth'), flagsFor('stranger', undefined, false)]
    await Promise.all(
      refused.map((flags, index) =>
        expect(nodes.start(1 + index, `${join} ${flags}`)).rejects.toThrow('cannot join'),
      ),
    )
    expect(members.list()).toHaveLength(1)
    await nodes.start(1, `${join} ${flagsFor('second')}`)
    await nodes.agree()
    expect(nodes.valueAt(1, 'a0')).toBe('0')
  })

  test('mismatched files are reported by name', async () => {
    const flags = authority()('first')
    const nodes = await LocalNodes.prepare('raft', 1)
    const withKey = (file: string) => nodes.start(0, flags.replace('first.key', file))
    await expect(withKey('ca.key')).rejects.toThrow('ca.key is not the key of --cert')
    await expect(withKey('ca.pem')).rejects.toThrow('ca.pem is not a private key')
    await expect(withKey('none')).rejects.toThrow('none cannot be read (ENOENT)')
  })
})
