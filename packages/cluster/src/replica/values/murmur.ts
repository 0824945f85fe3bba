/** One round of MurmurHash3. */
export function mix(hash: number, word: number): number {
  const spread = Math.imul(word, 0xcc9e2d51)
  const mixed = hash ^ Math.imul((spread << 15) | (spread >>> 17), 0x1b873593)
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + 0xe6546b64) | 0
}

/** A round and the finalizer of MurmurHash3. Without the finalizer, sums of similar hashes collide too often. */
export function mixFully(hash: number, word: number): number {
  let mixed = mix(hash, word)
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b)
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35)
  return mixed ^ (mixed >>> 16)
}

export function mixText(hash: number, text: string): number {
  let mixed = hash
  for (let i = 0; i < text.length; i += 1) mixed = mix(mixed, text.charCodeAt(i))
  return mixed
}

export function hashOfText(text: string, seed: number): number {
  return mixText(mix(seed, text.length), text)
}
