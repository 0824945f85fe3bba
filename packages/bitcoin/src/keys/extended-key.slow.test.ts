import { hash } from 'node:crypto'
import type { HDKey } from '@scure/bip32'
import { expect, test } from 'vitest'
import { decodeBase58Check } from './base58.ts'
import { childrenOf, decodeExtendedKey, derive, hardened, masterKeyOf } from './extended-key.ts'

// The first two test vectors of BIP32.
const first = '000102030405060708090a0b0c0d0e0f'
const second =
  'fffcf9f6f3f0edeae7e4e1dedbd8d5d2cfccc9c6c3c0bdbab7b4b1aeaba8a5a29f9c999693908d8a8784817e7b7875726f6c696663605d5a5754514e4b484542'

test.each([
  [
    first,
    'm',
    'xprv9s21ZrQH143K3QTDL4LXw2F7HEK3wJUD2nW2nRk4stbPy6cq3jPPqjiChkVvvNKmPGJxWUtg6LnF5kejMRNNU3TGtRBeJgk33yuGBxrMPHi',
  ],
  [
    first,
    "m/0'",
    'xprv9uHRZZhk6KAJC1avXpDAp4MDc3sQKNxDiPvvkX8Br5ngLNv1TxvUxt4cV1rGL5hj6KCesnDYUhd7oWgT11eZG7XnxHrnYeSvkzY7d2bhkJ7',
  ],
  [
    first,
    "m/0'/1",
    'xprv9wTYmMFdV23N2TdNG573QoEsfRrWKQgWeibmLntzniatZvR9BmLnvSxqu53Kw1UmYPxLgboyZQaXwTCg8MSY3H2EU4pWcQDnRnrVA1xe8fs',
  ],
  [
    first,
    "m/0'/1/2'",
    'xprv9z4pot5VBttmtdRTWfWQmoH1taj2axGVzFqSb8C9xaxKymcFzXBDptWmT7FwuEzG3ryjH4ktypQSAewRiNMjANTtpgP4mLTj34bhnZX7UiM',
  ],
  [
    first,
    "m/0'/1/2'/2/1000000000",
    'xprvA41z7zogVVwxVSgdKUHDy1SKmdb533PjDz7J6N6mV6uS3ze1ai8FHa8kmHScGpWmj4WggLyQjgPie1rFSruoUihUZREPSL39UNdE3BBDu76',
  ],
  [
    second,
    'm/0',
    'xprv9vHkqa6EV4sPZHYqZznhT2NPtPCjKuDKGY38FBWLvgaDx45zo9WQRUT3dKYnjwih2yJD9mkrocEZXo1ex8G81dwSM1fwqWpWkeS3v86pgKt',
  ],
  [
    second,
    "m/0/2147483647'/1/2147483646'/2",
    'xprvA2nrNbFZABcdryreWet9Ea4LvTJcGsqrMzxHx98MMrotbir7yrKCEXw7nadnHM8Dq38EGfSh6dqA9QWTyefMLEcBYJUuekgW4BYPJcr9E7j',
  ],
])('seed %s derives the expected key at %s', (seed, path, expected) => {
  const indexes = path
    .split('/')
    .slice(1)
    .map((step) => Number.parseInt(step, 10) + (step.endsWith("'") ? hardened : 0))
  const { privateKey, chainCode } = derive(masterKeyOf(Buffer.from(seed, 'hex')), indexes)
  const payload = Buffer.from(decodeBase58Check(expected) ?? [])
  expect(Buffer.from(chainCode ?? [])).toEqual(payload.subarray(13, 45))
  expect(Buffer.from(privateKey ?? [])).toEqual(payload.subarray(46))
})

// These are enough children to use both the narrow and the wide window of `multiplyBase`.
test.each([1, 2, 3, 4])('the children of seed %i are those of @scure/bip32', (seed) => {
  const parent = derive(masterKeyOf(hash('sha256', `${seed}`, 'buffer')), [hardened + seed])
  const watched = decodeExtendedKey(parent.publicExtendedKey) as HDKey
  const [privateAt, publicAt] = [childrenOf(parent), childrenOf(watched)]
  const drawn = Array.from({ length: 120 }, (_, i) =>
    hash('sha256', `${seed}/${i}`, 'buffer').readUInt32BE(),
  )
  for (const index of [0, 1, hardened - 1, hardened, 2 ** 32 - 1, ...drawn]) {
    const { publicKey, privateKey } = parent.deriveChild(index)
    expect(privateAt(index)).toEqual({ publicKey, privateKey })
    if (index < hardened) expect(publicAt(index)).toEqual({ publicKey, privateKey: undefined })
  }
})
