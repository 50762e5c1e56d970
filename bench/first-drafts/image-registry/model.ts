import { defineModel } from 'splitbrain/checkers';

/** A pull returns the layer of the tag's last push. */
export const tags = defineModel({
  name: 'tags',
  init: () => ({ layer: null as string | null }),
  reads: ['pull'],
  byKey: true,
  requests: {
    pull: (tag) => tag.layer,
    push(tag, { layer }) {
      tag.layer = layer;
    },
    untag(tag) {
      tag.layer = null;
    },
  },
});
