const inputCharacters =
  '0123456789()[],\'/*abcdefgh@:$%{}IJKLMNOPQRSTUVWXYZ&+-.;<=>?!^_|~ijklmnopqrstuvwxyzABCDEFGH`#"\\ '
const checksumCharacters = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l'
const generator = [0xf5dee51989n, 0xa9fdca3312n, 0x1bab10e32dn, 0x3706b1677an, 0x644d626ffdn]

/** The descriptor with its checksum of eight characters (BIP380). */
export function withChecksum(descriptor: string): string {
  let remainder = 1n
  const take = (symbol: number) => {
    const top = remainder >> 35n
    remainder = ((remainder & 0x7ffffffffn) << 5n) ^ BigInt(symbol)
    for (const [bit, polynomial] of generator.entries()) {
      if ((top >> BigInt(bit)) & 1n) remainder ^= polynomial
    }
  }
  // Every character gives its low five bits; the high bits of three follow together.
  let group = 0
  let count = 0
  for (const character of descriptor) {
    const index = inputCharacters.indexOf(character)
    take(index & 31)
    group = group * 3 + (index >> 5)
    count += 1
    if (count === 3) {
      take(group)
      group = 0
      count = 0
    }
  }
  if (count > 0) take(group)
  for (let i = 0; i < 8; i += 1) take(0)
  remainder ^= 1n
  let checksum = ''
  for (let i = 7n; i >= 0n; i -= 1n) {
    checksum += checksumCharacters[Number((remainder >> (5n * i)) & 31n)]
  }
  return `${descriptor}#${checksum}`
}
