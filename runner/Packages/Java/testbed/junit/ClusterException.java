package testbed.junit;

/** Thrown if the cluster cannot do what the test has asked for. */
public final class ClusterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ClusterException(String message) {
        super(message);
    }

    ClusterException(String message, Exception cause) {
        super(message + " (" + cause + ")", cause);
    }
}
