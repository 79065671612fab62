package io.omnipaxos.internal.jdbc.log;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A PostgreSQL client whose last message, Sync, never arrives. The server executes the statement but does not commit it. */
final class UnfinishedStatement implements AutoCloseable {

    private static final int PROTOCOL_3 = 3 << 16;

    private final Socket socket;

    /** The user must need no password. */
    UnfinishedStatement(int port, String user, String sql) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream messages = new DataOutputStream(bytes);
        byte[] parameters = ("user\0" + user + "\0database\0postgres\0\0").getBytes(StandardCharsets.UTF_8);
        messages.writeInt(2 * Integer.BYTES + parameters.length);
        messages.writeInt(PROTOCOL_3);
        messages.write(parameters);
        // Parse, Bind and Execute, without names or parameters.
        write(messages, 'P', ("\0" + sql + "\0\0\0").getBytes(StandardCharsets.UTF_8));
        write(messages, 'B', new byte[8]);
        write(messages, 'E', new byte[5]);
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.getOutputStream().write(bytes.toByteArray());
    }

    private static void write(DataOutputStream messages, char type, byte[] body) throws IOException {
        messages.writeByte(type);
        messages.writeInt(Integer.BYTES + body.length);
        messages.write(body);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
