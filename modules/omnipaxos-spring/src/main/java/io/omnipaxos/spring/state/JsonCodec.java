package io.omnipaxos.spring.state;

import io.omnipaxos.internal.json.Json;

/** Values as JSON. */
record JsonCodec<V>(Json.Mapping<V> mapping) implements ValueCodec<V> {

    @Override
    public byte[] encode(V value) {
        return mapping.writer().apply(value);
    }

    @Override
    public V decode(byte[] bytes) {
        return mapping.reader().apply(bytes);
    }
}
