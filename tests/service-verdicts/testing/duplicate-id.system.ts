// Every id is 1, so the second reply breaks the property for good. Waiting longer cannot help.

import { defineSystem } from 'quorate/system'

export default defineSystem({
  roles: { api: {} },
  clients: 'api',
  client: () => ({ next: () => 1 }),
  requests: () => () => ({ type: 'next' }),
  finalRequests: [{ type: 'next' }],
  properties: {
    'ids are unique'(operations) {
      const replies = operations.filter(({ outcome }) => outcome === 'ok').slice(0, 2)
      return replies.length > 1
        ? { message: 'id 1 was given twice', operations: replies }
        : undefined
    },
  },
})
