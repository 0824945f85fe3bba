// No protocol with bounded tags tolerates both duplication and reordering (Lynch, section 22.4). The receiver takes an
// old copy of an item for a new item with the same bit.
import { defineProtocol } from 'quorate'
import { declaration } from './alternating-bit.ts'

export default defineProtocol({
  ...declaration,
  name: 'alternating-bit-unordered',
  channels: { lose: true, duplicate: true, reorder: true },
})
